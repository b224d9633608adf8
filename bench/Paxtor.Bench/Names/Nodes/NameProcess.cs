using System.Globalization;
using Paxtor.Bench.Nodes;
using Paxtor.Bench.State;

namespace Paxtor.Bench.Names;

/// <summary>
/// A node that votes and hosts names: <c>name-node NAME VOTERS DIRECTORY</c>. Prints <c>ready</c>. The reply to the
/// line <c>memory</c> is the size of its managed heap and of its private memory, in bytes. The reply to <c>starts</c>
/// has a line for each start of a <see cref="Keeper"/>, and an empty line. Ends when its standard input closes. With
/// <see cref="HostsNothing"/> as a last argument, it only votes.
/// </summary>
internal static class NameProcess
{
    public const string Verb = "name-node";

    public const string HostsNothing = "hosts-nothing";

    public static async Task<int> RunAsync(string[] args)
    {
        await using PaxtorNode node = await NameNode.StartAsync(
            args[1],
            args[2],
            args[3],
            hosts: args[^1] != HostsNothing
        );
        Console.WriteLine("ready");
        while (await Console.In.ReadLineAsync() is { } line)
        {
            switch (line)
            {
                case "memory":
                    Console.WriteLine(
                        string.Create(
                            CultureInfo.InvariantCulture,
                            $"{ProcessMemory.ManagedBytes()} {ProcessMemory.PrivateBytes()}"
                        )
                    );
                    break;
                case Handled.Line:
                    Console.WriteLine(Handled.Text);
                    break;
                case "starts":
                    foreach ((string key, long at) in StartLog.TakeStarts())
                        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{at} {key}"));
                    Console.WriteLine();
                    break;
            }
        }

        return 0;
    }
}
