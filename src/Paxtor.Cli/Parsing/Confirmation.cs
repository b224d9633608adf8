using System.CommandLine;
using Paxtor.Cli.Printing;
using Paxtor.Foundation.Text;

namespace Paxtor.Cli.Parsing;

/// <summary>The option <c>--yes</c>, and the prompt that it skips.</summary>
internal sealed class Confirmation
{
    private readonly Option<bool> yes = new("--yes", "-y") { Description = "Skip the confirmation prompt." };

    /// <summary>Adds the option to a command, which requires it where it would prompt without a terminal.</summary>
    /// <param name="command">The command.</param>
    /// <param name="show">An option with which it does not prompt.</param>
    /// <param name="onlyWith">An option without which it does not prompt.</param>
    public Confirmation(Command command, Option<bool>? show = null, Option<bool>? onlyWith = null)
    {
        command.Add(yes);
        command.Validators.Add(parsed =>
        {
            if (onlyWith is not null && !parsed.GetValue(onlyWith))
                return;
            if (!parsed.GetValue(yes) && Console.IsInputRedirected && (show is null || !parsed.GetValue(show)))
                parsed.AddError("Cannot prompt for confirmation without a terminal. Use --yes if you are sure.");
        });
    }

    /// <exception cref="OperationCanceledException">The user has not typed the name of the command.</exception>
    public async Task AskAsync(ParseResult parsed, string warning, CancellationToken cancellationToken)
    {
        if (parsed.GetValue(yes))
            return;
        string word = parsed.CommandResult.Command.Name;
        string prompt = $"{VisibleText.Lines(warning)}\nType '{word}' to continue: ";
        await Console.Out.WriteAsync(prompt).ConfigureAwait(false);
        if ((await Task.Run(Console.ReadLine).WaitAsync(cancellationToken).ConfigureAwait(false))?.Trim() == word)
            return;
        Output.Warn("not confirmed; nothing was changed.");
        throw new OperationCanceledException();
    }
}
