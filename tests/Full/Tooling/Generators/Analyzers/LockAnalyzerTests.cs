using Microsoft.CodeAnalysis;

namespace Paxtor.Generators.Tests;

/// <summary>A lock whose handle nothing can dispose of is reported, and no other.</summary>
public sealed class LockAnalyzerTests
{
    [Theory]
    [InlineData("await locks.AcquireAsync(1);")]
    [InlineData("await locks.AcquireAsync(1).ConfigureAwait(false);")]
    [InlineData("_ = await locks.TryAcquireAsync(1);")]
    [InlineData("_ = locks.AcquireAsync(1);")]
    [InlineData("long token = (await locks.AcquireAsync(1)).Token;")]
    [InlineData("LockHandle held = await locks.AcquireAsync(1); Console.WriteLine(held.Token); held.ThrowIfLost();")]
    [InlineData("LockResult result = await locks.LockAsync(1); if (result.IsAcquired) Console.WriteLine(1);")]
    [InlineData("long token = locks.AcquireAsync(1).Result.Token;")]
    [InlineData("LockHandle? held = await locks.TryAcquireAsync(1); if (held is null) return; Console.WriteLine(1);")]
    [InlineData("if (await locks.TryAcquireAsync(1) is not null) Console.WriteLine(1);")]
    [InlineData("await locks.AcquireAsync(1, LockMode.Shared);")]
    [InlineData("LockHandle held = await locks.AcquireAllAsync([1, 2]); Console.WriteLine(held.Token);")]
    [InlineData("if (await locks.TryAcquireAsync(1) != null) Console.WriteLine(1);")]
    [InlineData("if (locks.TryAcquireAsync(1) != null) Console.WriteLine(1);")]
    public async Task HandleThatIsForgotten_IsReported(string statement)
    {
        Diagnostic found = Assert.Single(await Compiled.AnalyzeAsync(Code(statement)));
        Assert.Equal("PAX030", found.Id);
        Assert.Contains("await using", found.GetMessage(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("await using LockHandle held = await locks.AcquireAsync(1); Console.WriteLine(held.Token);")]
    [InlineData("await using LockHandle? held = await locks.TryAcquireAsync(1); if (held is null) return;")]
    [InlineData("await using (await locks.AcquireAsync(1)) { }")]
    [InlineData("await using (LockHandle held = await locks.AcquireAsync(1)) { }")]
    [InlineData("LockHandle held = await locks.AcquireAsync(1); try { } finally { await held.DisposeAsync(); }")]
    [InlineData("LockHandle? held = await locks.TryAcquireAsync(1); if (held != null) await held.DisposeAsync();")]
    [InlineData("LockHandle held = await locks.AcquireAsync(1); await using (held.ConfigureAwait(false)) { }")]
    [InlineData("LockHandle held = await locks.AcquireAsync(1); kept = held;")]
    [InlineData("kept = await locks.AcquireAsync(1);")]
    [InlineData("Keep(await locks.AcquireAsync(1));")]
    [InlineData("LockResult result = await locks.LockAsync(1); await using LockHandle? held = result.Handle;")]
    [InlineData("await using LockHandle? held = (await locks.LockAsync(1)).Handle;")]
    [InlineData("Task<LockHandle> later = locks.AcquireAsync(1); await using LockHandle held = await later;")]
    [InlineData(
        "LockHandle held = locks.AcquireAsync(1).Result; try { } finally { held.DisposeAsync().AsTask().Wait(); }"
    )]
    [InlineData("Task<LockHandle> later = locks.AcquireAsync(1); later.Wait(); await later.Result.DisposeAsync();")]
    [InlineData("LockHandle held = locks.AcquireAsync(1).GetAwaiter().GetResult(); await held.DisposeAsync();")]
    [InlineData(
        "LockHandle? held = null; try { held = await locks.AcquireAsync(1); } finally { if (held is not null) await held.DisposeAsync(); }"
    )]
    [InlineData("if (await locks.TryAcquireAsync(1) is { } held) await using (held) { }")]
    [InlineData(
        "LockResult result = await locks.LockAsync(1); if (result is { IsAcquired: true, Handle: { } held }) await held.DisposeAsync();"
    )]
    [InlineData(
        "LockHandle[] both = await Task.WhenAll(locks.AcquireAsync(1), locks.AcquireAsync(2)); foreach (LockHandle held in both) await held.DisposeAsync();"
    )]
    [InlineData(
        "LockHandle held = await locks.AcquireAsync(1); AppDomain.CurrentDomain.ProcessExit += (_, _) => held.DisposeAsync().AsTask().Wait();"
    )]
    [InlineData("Func<Task> fails = async () => await locks.AcquireAsync(1); await fails();")]
    [InlineData("Func<Task<LockHandle>> get = () => locks.AcquireAsync(1); await using LockHandle held = await get();")]
    [InlineData("await using LockOwner owner = locks.CreateOwner(); await owner.AcquireAsync(1);")]
    [InlineData("await using LockOwner owner = locks.CreateOwner(); await owner.AcquireAsync(1, LockMode.Shared);")]
    [InlineData("await context.Locks.AcquireAsync(1, LockMode.Shared);")]
    [InlineData("await context.Locks.AcquireAsync(1);")]
    public async Task HandleThatMayBeDisposed_IsNotReported(string statement) =>
        Assert.Empty(await Compiled.AnalyzeAsync(Code(statement)));

    [Theory]
    [InlineData("using (locks.AcquireAsync(1, LockMode.Shared)) { }")]
    [InlineData("using (locks.AcquireAllAsync([1, 2])) { }")]
    [InlineData("using (locks.LockAsync(1)) { }")]
    [InlineData("using (locks?.AcquireAsync(1)) { }")]
    [InlineData("using (context.Locks.AcquireAsync(1)) { }")]
    [InlineData("if (context.Locks.TryAcquireAsync(1) != null) Console.WriteLine(1);")]
    [InlineData("var a = locks.AcquireAsync(1); var b = a; a = b; using (b) { }")]
    [InlineData("using (Take()) { } Task<LockHandle> Take() => locks.AcquireAsync(1);")]
    public async Task TaskInPlaceOfItsHandle_IsReported(string statement) =>
        Assert.Equal("PAX032", Assert.Single(await Compiled.AnalyzeAsync(Code(statement))).Id);

    [Theory]
    [InlineData("using var task = locks.AcquireAsync(1); await using var held = await task;")]
    [InlineData("using var task = locks.AcquireAsync(1); Keep(task.Result);")]
    [InlineData("using var task = locks.AcquireAsync(1); Keep(task?.Result);")]
    [InlineData("using var task = locks.AcquireAsync(1); await Task.WhenAny(task);")]
    [InlineData("using var task = locks.AcquireAsync(1); Func<Task> later = () => task;")]
    [InlineData("var task = locks.TryAcquireAsync(1); if (task != null) Keep(await task);")]
    [InlineData("if (locks.TryAcquireAsync(1) is { } task) Keep(await task);")]
    [InlineData("if (Pending() != null) return; Task<LockHandle>? Pending() => null;")]
    [InlineData("using (Task.FromResult(System.IO.Stream.Null)) { }")]
    public async Task TaskThatIsUsedAsATask_IsNotReported(string statement) =>
        Assert.Empty(await Compiled.AnalyzeAsync(Code(statement)));

    [Fact]
    public async Task LocksOfAProcess_EndWithIt_AndAreNotReported() =>
        Assert.Empty(
            await Compiled.AnalyzeAsync(
                """
                [ProcessContract] public interface IC { Task F(); }
                public class P(ILocks locks) : IC { public async Task F() => await locks.AcquireAsync(1); }
                """
            )
        );

    private static string Code(string statement) =>
        $$"""
            public class C(ILocks locks, ProcessContext context)
            {
                private LockHandle? kept;
                public LockHandle? Kept => kept;
                public ProcessContext Context => context;
                public void Keep(LockHandle? held) => kept = held;
                public async Task F() { await Task.Yield(); {{statement}} }
            }
            """;
}
