using System.CommandLine;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Printing;
using Paxtor.Foundation.Text;
using Paxtor.Node;

namespace Paxtor.Cli.Commands;

/// <summary>
/// A key on the command line: a text, several texts for a tuple (<c>cart.v1 ada</c>), or with <c>--value</c> any key as
/// it is shown.
/// </summary>
/// <param name="last">The name in the help for a last word that does not belong to the key; null for none.</param>
/// <param name="about">What the help says of the key; null for the text about actors.</param>
internal sealed class KeyArgument(string? last = null, string? about = null)
{
    private readonly Argument<string[]> texts = new("key")
    {
        Description =
            (about ?? "The key. For an actor that is addressed by class and key, give both: cart.v1 ada.")
            + (last is null ? "" : $" Then {last}."),
        HelpName = last is null ? "KEY" : $"KEY {last}",
        Arity = ArgumentArity.ZeroOrMore,
    };
    private readonly Option<string?> value = new("--value")
    {
        Description = "The exact key, written as Paxtor displays it: 42, \"42\", (\"order\", 42), guid(…).",
        HelpName = "key",
    };

    public void AddTo(Command command)
    {
        command.Add(texts);
        command.Add(value);
        command.Validators.Add(parsed =>
        {
            int words = parsed.GetValue(texts)?.Length ?? 0;
            if (last is not null && words == 0)
                parsed.AddError($"Specify the key, followed by {last}.");
            else if (words > (last is null ? 0 : 1) == parsed.GetResult(value) is not null)
                parsed.AddError(
                    "Specify a key: KEY, or --value with the key as displayed."
                        + (last is null ? "" : $" Then specify {last}.")
                );
        });
    }

    /// <summary>Returns the last word, which does not belong to the key.</summary>
    public string Last(ParseResult parsed) => parsed.GetValue(texts)![^1];

    /// <summary>Compares the key with those that the cluster has.</summary>
    public Task<KeySearch> SearchAsync(ClientCall call, KeyScope scope) =>
        KeySearch.RunAsync(call.Node.Admin.Keys, scope, Read(call.Parsed), call.Stop);

    /// <exception cref="CommandException">The key is malformed.</exception>
    public GivenKey Read(ParseResult parsed)
    {
        string[] words = parsed.GetValue(texts) ?? [];
        return Read(last is null ? words : words[..^1], parsed.GetValue(value));
    }

    /// <inheritdoc cref="Read(ParseResult)"/>
    public static GivenKey Read(string[] words, string? shown)
    {
        try
        {
            return words switch
            {
                [var only] => new GivenKey(only, IsExact: false),
                [var first, var second, .. var others] => new GivenKey(
                    LockKey.Tuple(first, second, [.. others]),
                    IsExact: false
                ),
                _ => new GivenKey(LockKey.Parse(shown!), IsExact: true),
            };
        }
        catch (FormatException e)
        {
            throw new CommandException(
                ExitCodes.Usage,
                $"--value: {e.Message} A string needs quotation marks: --value '\"orders\"'."
            );
        }
        catch (ArgumentException e)
        {
            throw new CommandException(ExitCodes.Usage, e.Message);
        }
    }

    /// <summary>Returns the option that gives exactly this key, for a POSIX shell.</summary>
    public static string Exactly(LockKey key) =>
        $"--value '{VisibleText.Line(key.ToString()).Replace("'", "'\\''", StringComparison.Ordinal)}'";
}
