using Paxtor.Tests.Processes;

namespace Paxtor.Tests.Names;

/// <summary>Writes the one-way messages that it gets to a board.</summary>
[ProcessContract("postbox")]
public interface IPostbox
{
    /// <summary>Handles nothing more until a gate opens. Without a gate, until it must exit.</summary>
    [OneWay]
    ValueTask HoldAsync(string? gate = null);

    void Note(string line);

    /// <summary>Writes the line, as a call.</summary>
    Task<Pid> SignAsync(string line);
}

/// <summary>See <see cref="IPostbox"/>. It throws at "poison", and exits after a line that ends with "!".</summary>
[Process("postbox")]
public sealed class Postbox(ProcessContext context, [StartArgument] string board) : IPostbox, IProcessStart
{
    private readonly Board board = Board.Of(board);

    public ValueTask OnStartAsync(CancellationToken cancellationToken) =>
        board.IsBroken("postbox") ? throw new InvalidOperationException("no start") : default;

    public void Note(string line)
    {
        if (line == "poison")
            throw new InvalidOperationException(line);
        board.Write(line.TrimEnd('!'));
        if (line.EndsWith('!'))
            context.Exit();
    }

    public async ValueTask HoldAsync(string? gate = null)
    {
        TaskCompletionSource stopping = new();
        context.Stopping.Register(stopping.SetResult);
        await (gate is null ? stopping.Task : board.Pass(gate));
    }

    public Task<Pid> SignAsync(string line)
    {
        Note(line);
        return Task.FromResult(context.Self);
    }
}
