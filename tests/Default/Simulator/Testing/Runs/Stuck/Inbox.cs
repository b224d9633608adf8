namespace Paxtor.Testing.Tests.Runs.Stuck;

[ProcessContract("inbox")]
internal interface IInbox
{
    [OneWay]
    ValueTask PutAsync(int number);

    ValueTask<int> LastAsync();
}

/// <summary>An actor that takes 100 ms for each one-way message, so that they queue.</summary>
[Process("inbox")]
internal sealed class Inbox(ProcessContext context) : IInbox
{
    private static readonly TimeSpan VirtualWork = TimeSpan.FromMilliseconds(100);

    private int last;

    public async ValueTask PutAsync(int number)
    {
        await Task.Delay(VirtualWork, context.Time);
        last = number;
    }

    public ValueTask<int> LastAsync() => new(last);
}
