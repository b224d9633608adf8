using System.Net;
using System.Net.Sockets;
using System.Text;
using Paxtor.Sessions;

namespace Paxtor.Tests.Sessions;

/// <summary>The script of the witness alone. A shell takes the place of the node.</summary>
[NeedsLinux("the crash witness")]
public sealed class WitnessScriptTests
{
    /// <summary>Longer than a test may take.</summary>
    private const int LongTimeToLive = 3000;

    private static readonly byte[] AllBytes = [.. Enumerable.Range(0, 256).Select(static b => (byte)b)];

    [Theory]
    [InlineData("sh")]
    [InlineData("bash", "--norc", "--posix")]
    [InlineData("busybox", "sh", Traits = ["Run", "Full"])]
    public async Task NodeKilled_BothNoticesAreSent(params string[] shell)
    {
        Installed.Require(shell[0]);
        using Node node = new(LongTimeToLive, shell);
        await node.UntilWatchedAsync();
        node.Kill();
        Assert.Equal(AllBytes, await node.First.ReadAsync());
        Assert.Equal(AllBytes.Reverse(), await node.Second.ReadAsync());
    }

    /// <summary>The signal of the kernel comes earlier than the end of the node's socket.</summary>
    [Fact]
    public async Task NodeKilled_TheKernelsSignalIsEnough()
    {
        Installed.Require("setpriv");
        using Node node = new(LongTimeToLive, "setpriv", "--pdeathsig", "USR1", "sh");
        await node.UntilWatchedAsync();
        node.Run("kill -KILL $$");
        Assert.Equal(AllBytes, await node.First.ReadAsync());
    }

    [Fact]
    public async Task OneReceiverIsGone_TheOtherGetsItsNotice()
    {
        using Node node = new(LongTimeToLive, "sh");
        await node.UntilWatchedAsync();
        node.First.Dispose();
        node.Kill();
        Assert.Equal(AllBytes.Reverse(), await node.Second.ReadAsync());
    }

    [Fact]
    public async Task WokenWhileTheNodeLives_NothingIsSent()
    {
        using Node node = new(timeToLive: 1, "sh");
        await node.UntilWatchedAsync();
        node.Run("kill -USR1 $witness");
        node.Input.Dispose();
        Assert.Empty(await node.First.ReadAsync());
        Assert.Empty(await node.Second.ReadAsync());
    }

    /// <summary>"exec 9>file; flock 9; dotnet app" must work again as soon as the node has ended.</summary>
    [Fact]
    public async Task InheritedDescriptors_AreClosed()
    {
        using Node node = new(LongTimeToLive, "sh");
        await node.UntilWatchedAsync();
        Assert.Equal("closed", await node.AskAsync("test -e /proc/$witness/fd/9 && printf open || printf closed"));
    }

    [Fact]
    public async Task NoMoreNeeded_NothingIsSent()
    {
        using Node node = new(LongTimeToLive, "sh");
        await node.UntilWatchedAsync();
        node.Input.Send("\n"u8);
        Assert.Empty(await node.First.ReadAsync());
    }

    /// <summary>
    /// A program with the mark of the node, and a copy of the node that runs no program. They write to the same
    /// connection before they end, so their text comes first.
    /// </summary>
    [Theory]
    [InlineData("PAXTOR_STARTED_BY=other,$mark sh -c 'read go <&3; sleep 1; printf ended >&3' &")]
    [InlineData("(read go <&3; sleep 1; printf ended >&3) &")]
    public async Task ProgramOfTheNode_EndsFirst(string program)
    {
        using Node node = new(LongTimeToLive, [], program, "sh");
        await node.UntilWatchedAsync();
        node.Kill();
        node.First.Send("go\n");
        byte[] expected = [.. "ended"u8, .. AllBytes];
        Assert.Equal(expected, await node.First.ReadAsync());
    }

    [Theory]
    [InlineData("PATH=/without/grep")]
    [InlineData("mount -t tmpfs none /proc")]
    [InlineData(": this /proc shows other processes")]
    public async Task NoProofIsPossible_TheWitnessEndsAtOnce(string command)
    {
        Namespaces.Require();
        using Node node = new(
            LongTimeToLive,
            ["unshare", "--mount", "--pid", "--fork", "--kill-child"],
            command,
            "/bin/sh"
        );
        Assert.Equal("1", await node.AskAsync("wait $witness; printf $?"));
    }

    /// <summary>As with systemd's ProtectProc=invisible and ProcSubset=pid.</summary>
    [Fact]
    public async Task HardenedProc_IsEnough()
    {
        Namespaces.Require();
        const string command = "mount -t proc -o hidepid=2,subset=pid proc /proc";
        using Node node = new(LongTimeToLive, ["unshare", "--mount"], command, "sh");
        await node.UntilWatchedAsync();
        node.Kill();
        Assert.Equal(AllBytes, await node.First.ReadAsync());
    }

    [Fact]
    public async Task AnotherProcMountedLater_ChangesNothing()
    {
        Namespaces.Require();
        using Node node = new(LongTimeToLive, ["unshare", "--mount"], "", "sh");
        await node.UntilWatchedAsync();
        node.Run("mount -t tmpfs none /proc");
        node.Kill();
        Assert.Equal(AllBytes, await node.First.ReadAsync());
    }

    /// <summary>A shell that has started a witness. It runs the commands of the test.</summary>
    private sealed class Node : IDisposable
    {
        private const string Mark = "0123456789abcdef";

        /// <summary>
        /// Descriptor 0 is the input of the witness, 3 and 4 are its connections, and 5 has commands.
        /// </summary>
        private const string Script = """
            script=$1 seconds=$2 mark=$3 command=$4
            shift 4
            eval "$command"
            exec 6<&0 9</dev/null </dev/null
            "$@" -c "$script" paxtor-witness $$ $seconds $mark <&6 5<&- 6<&- &
            witness=$!
            exec 3>&- 4>&- 6<&-
            while read -r line <&5; do eval "$line"; done
            """;

        private readonly Connection commands = new();
        private readonly Paxtor.Sessions.ChildProcess process;

        public Node(int timeToLive, params string[] shell)
            : this(timeToLive, [], "", shell) { }

        /// <param name="timeToLive">The time to live, in seconds.</param>
        /// <param name="below">The command that starts the node, if it is not started directly.</param>
        /// <param name="command">A command that the node runs before it starts the witness.</param>
        /// <param name="shell">The command that runs the script of the witness.</param>
        public Node(int timeToLive, string[] below, string command, params string[] shell)
        {
            using StreamReader script = new(typeof(SessionWitness).Assembly.GetManifestResourceStream("witness.sh")!);
            process = Paxtor.Sessions.ChildProcess.Start(
                [.. below, "sh", "-c", Script, "node", script.ReadToEnd(), $"{timeToLive}", Mark, command, .. shell],
                [First.Other.SafeHandle, Second.Other.SafeHandle, commands.Other.SafeHandle]
            );
            foreach (Connection connection in (Connection[])[First, Second, commands])
                connection.Other.Dispose();
            Input.Send(Encoding.ASCII.GetBytes($"{Escape(AllBytes)}\n{Escape([.. AllBytes.Reverse()])}\n"));
        }

        public Socket Input => process.Input;

        public Connection First { get; } = new();

        public Connection Second { get; } = new();

        /// <summary>Waits until the witness has checked the node, and sleeps.</summary>
        public async Task UntilWatchedAsync()
        {
            Assert.NotEqual(0, await Input.ReceiveAsync(new byte[16]));
            await AskAsync("until grep -q ') S' /proc/$witness/stat; do :; done; printf asleep");
        }

        /// <summary>Kills the node. In a real one, this also closes the input of the witness.</summary>
        public void Kill()
        {
            Run("kill -KILL $$");
            Input.Dispose();
        }

        public void Run(string command) => commands.Send(command + "\n");

        /// <summary>Runs a command.</summary>
        /// <returns>What it prints.</returns>
        public async Task<string> AskAsync(string command)
        {
            Run($"{{ {command}; }} >&5");
            return await commands.HearAsync();
        }

        public void Dispose()
        {
            Input.Dispose();
            First.Dispose();
            Second.Dispose();
            commands.Dispose();
            process.Kill();
        }

        private static string Escape(byte[] bytes) =>
            string.Concat(bytes.Select(static b => $"\\{Convert.ToString(b, 8).PadLeft(3, '0')}"));
    }

    /// <summary>A connection like those of the notices.</summary>
    private sealed class Connection : IDisposable
    {
        private readonly Socket own;

        public Connection()
        {
            using Socket listener = new(SocketType.Stream, ProtocolType.Tcp);
            listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
            listener.Listen();
            Other = new Socket(SocketType.Stream, ProtocolType.Tcp);
            Other.Connect(listener.LocalEndPoint!);
            own = listener.Accept();
        }

        /// <summary>The end that the node gets.</summary>
        public Socket Other { get; }

        public void Send(string text) => own.Send(Encoding.ASCII.GetBytes(text));

        /// <summary>Reads until all others have closed the connection.</summary>
        public async Task<byte[]> ReadAsync()
        {
            using MemoryStream all = new();
            using NetworkStream stream = new(own);
            await stream.CopyToAsync(all, TestContext.Current.CancellationToken).WaitAsync(Wait.Limit);
            return all.ToArray();
        }

        public async Task<string> HearAsync()
        {
            byte[] heard = new byte[100];
            int length = await own.ReceiveAsync(heard).WaitAsync(Wait.Limit);
            return Encoding.ASCII.GetString(heard, 0, length);
        }

        public void Dispose() => own.Dispose();
    }
}
