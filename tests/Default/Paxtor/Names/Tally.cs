namespace Paxtor.Tests.Names;

/// <summary>A sum for each key.</summary>
[ProcessContract("tally.v1")]
public interface ITally
{
    ValueTask<int> AddAsync(int n);

    /// <summary>The start argument, the key of the name, and the process.</summary>
    ValueTask<(string Owner, string Name, Pid Pid)> WhoAsync();

    /// <summary>Adds to another one, by a reference that came in a message.</summary>
    ValueTask<int> RelayAsync(ProcessRef other, int n);

    ValueTask EndAsync();
}

/// <summary>A second contract of the same class.</summary>
[ProcessContract("reader.v1")]
public interface IReader
{
    ValueTask<int> ReadAsync();
}

[Process("tally.v1")]
public class Tally([StartArgument] string owner, ProcessContext context, NameTenure tenure) : ITally, IReader
{
    private int sum;

    public ValueTask<int> AddAsync(int n) => new(sum += n);

    public ValueTask<int> ReadAsync() => new(sum);

    public ValueTask<(string Owner, string Name, Pid Pid)> WhoAsync() =>
        new((owner, tenure.Key.ToString(), context.Self));

    public ValueTask<int> RelayAsync(ProcessRef other, int n) => context.Processes.Get<ITally>(other).AddAsync(n);

    public ValueTask EndAsync()
    {
        context.Exit();
        return ValueTask.CompletedTask;
    }
}

[ProcessContract("seat.v1")]
public interface ISeat
{
    ValueTask<string> DescribeAsync();
}

/// <summary>Takes the parts of a tuple, the last of them optional.</summary>
[Process("seat.v1")]
public sealed class Seat([StartArgument] string show, [StartArgument] int row, [StartArgument] int number = 1) : ISeat
{
    public ValueTask<string> DescribeAsync() => new($"{show}, row {row}, seat {number}");
}

[ProcessContract("keyed.v1")]
public interface IKeyed
{
    ValueTask<string> KeyAsync();
}

/// <summary>Takes any key.</summary>
[Process("keyed.v1")]
public sealed class Keyed([StartArgument] LockKey key) : IKeyed
{
    public ValueTask<string> KeyAsync() => new(key.ToString());
}
