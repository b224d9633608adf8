using System.Reflection;

namespace Paxtor.Contexts.Tests;

/// <summary>No public call of any package needs the synchronization context or task scheduler of its caller.</summary>
[Trait("Run", "Full")]
public sealed class PublicCallTests : IDisposable
{
    private const string Callback = "The application or the generator implements it, and Paxtor calls it.";
    private const string Simulated = "Code in the simulator must not block, and stays on the simulator's context.";

    /// <summary>The types and members that are not called, with the reason.</summary>
    private static readonly Dictionary<string, string> Exempt = new()
    {
        ["IDownHandler"] = Callback,
        ["IExitHandler"] = Callback,
        ["IJobHandler"] = Callback,
        ["IQueuedJobFilter"] = Callback,
        ["QueuedJobContext"] = "Only a job filter calls it, and that runs without a synchronization context.",
        ["IProcessBody"] = Callback,
        ["IProcessStart"] = Callback,
        ["IProcessStop"] = Callback,
        ["IPaxtorTopicHandler"] = Callback,
        ["IReminderHandler"] = Callback,
        ["IIncomingCallFilter"] = Callback,
        ["IOutgoingCallFilter"] = Callback,
        ["ICallRequest"] = Callback,
        ["ISendRequest"] = Callback,
        ["IStreamRequest"] = Callback,
        ["IProcessRegistry.RegisterAsync"] = Callback,
        ["IProcessRegistry.UnregisterAsync"] = Callback,
        ["SimulatedNode"] = Simulated,
        ["IPool.AttachAsync"] = "It needs a second program that runs a pool node.",
    };

    private readonly TempFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void EveryPublicCall_CompletesWhileItsCallerBlocksItsContext(bool onScheduler)
    {
        BlockedCaller caller = new(onScheduler);
        int port = OwnPorts.Take();
        PaxtorOptions voter = Options("a", PaxtorOptions.SingleQuorum);
        voter.Listen = $"127.0.0.1:{port}";
        voter.DataDirectory = Directory.CreateDirectory(folder["a"]).FullName;
        voter.Processes.Add<Counter>().Add<Account>().AddPaxtorTopic<int>("numbers");
        voter.Processes.CopyLocalMessages = true;
        PaxtorOptions other = Options("b", $"a@127.0.0.1:{port}");
        other.Processes.AddClient<IAccount>("contexts.account").AddPaxtorTopic<int>("numbers", hostsTopics: false);
        PaxtorNode node = caller.Call("PaxtorNode.StartAsync", () => PaxtorNode.StartAsync(voter));
        PaxtorNode client = caller.Call("PaxtorNode.StartAsync", () => PaxtorNode.StartAsync(other));
        try
        {
            LockCalls.Make(caller, node, folder.Path);
            LockCalls.Make(caller, client, folder.Path);
            ProcessCalls.Make(caller, node, client);
            NodeCalls.Make(caller, node, folder.Path);
            PoolCalls.Make(caller, Directory.CreateDirectory(folder["pool"]).FullName);
            DatabaseCalls.Make(caller, node);
            FSharpCalls.Make(caller, node);
        }
        finally
        {
            caller.Call("PaxtorNode.DisposeAsync", client.DisposeAsync);
            caller.Call("PaxtorNode.DisposeAsync", node.DisposeAsync);
        }

        AssertNone(caller.Deadlocked, "These calls need the context of their caller");
        string[] members = [.. AsyncMembers()];
        IEnumerable<string> missed = members
            .Except(caller.Called)
            .Where(static m => !Exempt.ContainsKey(m) && !Exempt.ContainsKey(m.Split('.')[0]));
        AssertNone(missed, $"Call these members here, or add them to {nameof(Exempt)}");
        Assert.All(Exempt.Keys, exempt => Assert.Contains(members, m => m == exempt || m.StartsWith(exempt + ".")));
    }

    private static void AssertNone(IEnumerable<string> members, string problem) =>
        Assert.False(members.Any(), $"{problem}: {string.Join(", ", members.Distinct().Order())}");

    private static PaxtorOptions Options(string name, string quorum) =>
        new PaxtorOptions { Name = $"{name}@127.0.0.1", Quorum = { quorum } }.Patient();

    /// <summary>
    /// The public members of all libraries that return a task or a stream. A member that implements one of Paxtor's
    /// interfaces has the name of the interface.
    /// </summary>
    private static IEnumerable<string> AsyncMembers() =>
        from file in Directory.GetFiles(AppContext.BaseDirectory, "Paxtor*.dll")
        let assembly = Assembly.Load(Path.GetFileNameWithoutExtension(file))
        where assembly != typeof(PublicCallTests).Assembly
        from type in assembly.GetExportedTypes()
        from method in type.GetMethods()
        where method.DeclaringType == type && IsAsync(method.ReturnType)
        let declaring = type.GetInterfaces()
            .FirstOrDefault(i => i.Namespace!.StartsWith("Paxtor") && i.GetMember(method.Name).Length > 0)
        select $"{(declaring ?? type).Name.Split('`')[0]}.{method.Name}";

    private static bool IsAsync(Type type) =>
        type.Name.Split('`')[0] is nameof(Task) or nameof(ValueTask) or nameof(IAsyncEnumerable<>) or "FSharpAsync";
}
