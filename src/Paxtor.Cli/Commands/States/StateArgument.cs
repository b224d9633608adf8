using System.CommandLine;
using Paxtor.Node;

namespace Paxtor.Cli.Commands;

/// <summary>The name or the cluster singleton of a state on the command line.</summary>
/// <param name="last">See <see cref="KeyArgument"/>.</param>
internal sealed class StateArgument(string? last = null)
{
    private readonly KeyArgument key = new(last);
    private readonly Option<bool> singleton = new("--singleton")
    {
        Description = "The key identifies a cluster singleton, not an actor.",
    };

    public void AddTo(Command command)
    {
        key.AddTo(command);
        command.Add(singleton);
    }

    /// <summary>See <see cref="KeyArgument.Last"/>.</summary>
    public string Last(ParseResult parsed) => key.Last(parsed);

    /// <summary>Looks the key up. If it is malformed, prints the reason and returns null.</summary>
    public async Task<StateTarget?> FindAsync(PaxtorNode node, ParseResult parsed, CancellationToken cancellationToken)
    {
        if (key.Read(parsed) is not { } given)
            return null;
        bool isSingleton = parsed.GetValue(singleton);
        (KeyScope own, KeyScope other) = isSingleton
            ? (KeyScope.Singletons, KeyScope.States)
            : (KeyScope.States, KeyScope.Singletons);
        StoredKeys keys = node.Admin.Keys;
        KeySearch search = await KeySearch.RunAsync(keys, own, given, cancellationToken).ConfigureAwait(false);
        if (!search.Exists && await keys.ExistsAsync(other, given.Key).ConfigureAwait(false))
            search.Suggest(
                isSingleton
                    ? "An actor has this key. To select it, omit --singleton."
                    : "A cluster singleton has this key. To select it, pass --singleton."
            );
        return new StateTarget(search, given.IsExact, isSingleton);
    }
}
