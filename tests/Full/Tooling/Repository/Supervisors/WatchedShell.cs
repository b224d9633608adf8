using System.Net;
using System.Net.Sockets;

namespace Repository;

/// <summary>A shell in the place of a node, with the real script of the witness. It runs the test's commands.</summary>
internal sealed class WatchedShell : IDisposable
{
    private readonly TempFolder folder = new();
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private readonly List<Socket> sockets = [];

    public WatchedShell()
    {
        listener.Start();
        string test = $"/dev/tcp/127.0.0.1/{((IPEndPoint)listener.LocalEndpoint).Port}";
        File.WriteAllText(
            folder["node.sh"],
            $"""
            ulimit -c 0
            mark={Mark}
            # Otherwise the witness would inherit that SIGINT and SIGQUIT are ignored.
            set -m
            script=$(cat '{Tree.Root}/src/Paxtor/Sessions/Witness/witness.sh')
            exec 5<>{test} 6<>{test} 3<>{test}
            setpriv --pdeathsig USR1 sh -c "$script" paxtor-witness $$ 3000 {Mark} <&5 4>/dev/null &
            exec 3>&- 5>&-
            while read -r line <&6; do eval "$line"; echo >&6; done
            """
        );
    }

    /// <summary>The command that starts it.</summary>
    public string[] Command => ["/bin/bash", folder["node.sh"]];

    /// <summary>A command that starts a child process, for which the witness waits.</summary>
    public const string StartChild = "PAXTOR_STARTED_BY=$mark sleep 3000 6>&- &";

    /// <summary>The same with a child that exits once the shell has been reaped.</summary>
    public string StartShortChild =>
        $"PAXTOR_STARTED_BY={Mark} sh -c \"while test -e /proc/$$; do sleep 0.1; done\" 6>&- &";

    private string Mark { get; } = Guid.NewGuid().ToString("N");

    public async Task UntilWatchedAsync()
    {
        for (int i = 0; i < 3; i++)
            sockets.Add(await listener.AcceptSocketAsync().WaitAsync(Wait.Limit));
        await sockets[0].SendAsync("notice\n\n"u8.ToArray());
        Assert.True(await HearsAsync(sockets[0]));
    }

    /// <summary>Runs a command, and waits until that or the shell has ended.</summary>
    public async Task RunAsync(string command)
    {
        await sockets[1].SendAsync(System.Text.Encoding.UTF8.GetBytes(command + "\n"));
        await HearsAsync(sockets[1]);
    }

    /// <summary>Whether the witness sends its notice before it ends.</summary>
    public Task<bool> IsReportedAsync()
    {
        // A real node has this end of the witness's input, and closes it when it dies.
        sockets[0].Close();
        return HearsAsync(sockets[2]);
    }

    public void Dispose()
    {
        sockets.ForEach(static s => s.Dispose());
        listener.Dispose();
        folder.Dispose();
    }

    private static async Task<bool> HearsAsync(Socket socket) =>
        await socket.ReceiveAsync(new byte[16]).WaitAsync(Wait.Limit) > 0;
}
