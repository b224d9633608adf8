using Paxtor;

namespace Fuzz;

/// <summary>A contract with results that the loop of a node reads, and others that it leaves to the caller.</summary>
[ProcessContract("echo")]
internal interface IEcho
{
    ValueTask<int> AddAsync(int value);

    ValueTask<ProcessRef> ReferAsync(ProcessRef value);

    ValueTask<string[]> ListAsync(string[] value, CancellationToken cancellationToken);

    IAsyncEnumerable<ExitReason> EndsAsync(ExitReason value);

    [OneWay]
    ValueTask TellAsync(Pid value);
}

/// <summary>A process that gives back what it gets.</summary>
[Process("echo")]
internal sealed class Echo : IEcho
{
    public ValueTask<int> AddAsync(int value) => new(value);

    public ValueTask<ProcessRef> ReferAsync(ProcessRef value) => new(value);

    public ValueTask<string[]> ListAsync(string[] value, CancellationToken cancellationToken) => new(value);

    public async IAsyncEnumerable<ExitReason> EndsAsync(ExitReason value)
    {
        await Task.Yield();
        yield return value;
        yield return value;
    }

    public ValueTask TellAsync(Pid value) => ValueTask.CompletedTask;
}
