using System.CommandLine;
using Paxtor.Cli.Connecting;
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

    public StateAddress AddressOf(ClientCall call, LockKey found) => new(found, call.Get(singleton));

    /// <summary>Looks the key up among the states of actors, or those of singletons.</summary>
    public async Task<KeySearch> SearchAsync(ClientCall call)
    {
        bool isSingleton = call.Get(singleton);
        (KeyScope own, KeyScope other) = isSingleton
            ? (KeyScope.Singletons, KeyScope.States)
            : (KeyScope.States, KeyScope.Singletons);
        KeySearch search = await key.SearchAsync(call, own).ConfigureAwait(false);
        if (!search.Exists && await call.Node.Admin.Keys.ExistsAsync(other, search.Given).ConfigureAwait(false))
            search.Suggest(
                isSingleton
                    ? "An actor has this key. To select it, omit --singleton."
                    : "A cluster singleton has this key. To select it, pass --singleton."
            );
        return search;
    }
}
