namespace Paxtor.Tests.Names;

[ProcessContract("clerk")]
public interface IClerk
{
    ValueTask<ClerkState> AddAsync(int n);

    /// <summary>Waits until the desk opens.</summary>
    ValueTask HoldAsync();

    ValueTask ExitAsync();
}

/// <summary>The state of a clerk.</summary>
public sealed record ClerkState(Pid Self, long Token, int Sum);

/// <summary>A process with a key and a state.</summary>
[Process("clerk")]
public sealed class Clerk : IClerk, IDisposable
{
    private readonly ProcessContext context;
    private readonly NameTenure tenure;
    private readonly Desk desk;
    private readonly Desk.Tenancy tenancy;
    private int sum;

    public Clerk([StartArgument] string desk, ProcessContext context, NameTenure tenure)
    {
        this.context = context;
        this.tenure = tenure;
        this.desk = Desk.Of(desk);
        tenancy = this.desk.Begin(tenure, context.Self);
    }

    public ValueTask<ClerkState> AddAsync(int n) => new(new ClerkState(context.Self, tenure.Token, sum += n));

    public async ValueTask HoldAsync()
    {
        desk.Change(() => tenancy.IsHolding = true);
        await desk.Opened;
    }

    public ValueTask ExitAsync()
    {
        context.Exit();
        return ValueTask.CompletedTask;
    }

    /// <summary>
    /// Also called for a process whose exit was requested after its creation and before its start. It gets no other
    /// notice of its end.
    /// </summary>
    public void Dispose() => desk.Change(() => tenancy.Ended = true);
}

/// <summary>A second class.</summary>
[Process("another")]
public sealed class Another { }
