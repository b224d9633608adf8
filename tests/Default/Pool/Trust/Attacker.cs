using System.Diagnostics;
using System.Reflection;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Pool.Jobs;
using Paxtor.Pool.Members;
using Paxtor.Pool.Tests.Kit;

namespace Paxtor.Pool.Tests.Trust;

/// <summary>
/// A node with the pool's secret, as a worker has it. It writes the messages of members by itself, and wants programs
/// to run that create the file <see cref="Trace"/>.
/// </summary>
internal sealed class Attacker : IAsyncDisposable
{
    private readonly PoolNode node;

    private Attacker(PoolNode node) => this.node = node;

    public IProcesses Processes => node.Processes;

    /// <summary>The file that exists when an attack has succeeded.</summary>
    public string Trace { get; } = Path.Combine(Path.GetTempPath(), $"paxtor-attack-{Guid.NewGuid():N}");

    /// <summary>The call of <see cref="Process.Start(string, string)"/>, as a member would send it.</summary>
    public ReadOnlyMemory<byte> StartOfProgram =>
        Call(
            typeof(Process).GetMethod(nameof(Process.Start), [typeof(string), typeof(string)])!,
            null,
            ReceiverKind.None,
            null,
            "touch",
            Trace
        );

    public static async Task<Attacker> JoinAsync(WorkerPool pool, params string[] victims)
    {
        PoolNode node = await PoolNode.JoinAsync(
            pool.Credentials,
            $"attacker-{Guid.NewGuid():N}@localhost",
            PoolRole.Worker,
            JobPool.Declare,
            NullLoggerFactory.Instance
        );
        foreach (string victim in victims)
            await node.Node.WhenMemberAsync(victim, default).WaitAsync(Wait.Limit);
        return new Attacker(node);
    }

    /// <summary>
    /// Writes a call with any method, receiver and arguments: the checks of the public API do not run.
    /// </summary>
    public ReadOnlyMemory<byte> Call(
        MethodInfo method,
        Type? receiverType,
        ReceiverKind kind,
        object? receiver,
        params object?[] arguments
    )
    {
        CallWriter call = new(JobMethod.Of(method, receiverType, kind), node.Node.ProcessRuntime.Serializer);
        call.WriteMethod([]);
        if (kind == ReceiverKind.Value)
            call.Write(0, receiver);
        for (int i = 0; i < arguments.Length; i++)
            call.Write(i + 1, arguments[i]);
        return call.End().Bytes;
    }

    /// <summary>Asks a member to run a call, in the name of some member.</summary>
    /// <returns>Why it refuses; null when the job has run to its end.</returns>
    public async Task<string?> AskAsync(string victim, ReadOnlyMemory<byte> call, string? origin = null)
    {
        JobStartReply reply = await Processes
            .Get<IJobHost>(ProcessRef.Named(IJobHost.Name, victim))
            .StartAsync(RequestOf(call, origin));
        if (reply.Refusal is null)
            await Processes.WaitForExitAsync(reply.Pid).WaitAsync(Wait.Limit);
        return reply.Refusal;
    }

    /// <summary>The same by starting the process of a linked job.</summary>
    /// <returns>How the process ended.</returns>
    public async Task<ExitReason> StartAsync(string victim, ReadOnlyMemory<byte> call, string? origin = null)
    {
        TaskCompletionSource watched = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Pid starter = Processes.Start(
            async (self, stopping) =>
            {
                await watched.Task;
                Pid job = await self.Processes.StartAsync(
                    ProcessSpec.For<LinkedJobProcess>(RequestOf(call, origin)),
                    new StartOptions { Node = victim, Link = true }
                );
                // A fault comes by the link, and ends this process as well.
                if ((await Processes.WaitForExitAsync(job)).Kind != ExitKind.Normal)
                    await new TaskCompletionSource().Task.WaitAsync(stopping);
            }
        );
        // The reason of an exit is known only to those that have waited for it.
        Task<ExitReason> end = Processes.WaitForExitAsync(starter);
        watched.SetResult();
        return await end.WaitAsync(Wait.Limit);
    }

    public async ValueTask DisposeAsync()
    {
        await node.DisposeAsync();
        File.Delete(Trace);
    }

    private JobRequest RequestOf(ReadOnlyMemory<byte> call, string? origin) =>
        new()
        {
            Origin = origin ?? node.Name,
            OutputNode = origin ?? node.Name,
            Call = call,
        };
}
