using Microsoft.CodeAnalysis;

namespace Paxtor.Generators.Tests;

/// <summary>
/// States that change without a save, forgotten saves and nameless classes are reported, and no others.
/// </summary>
public sealed class StateAnalyzerTests
{
    [Theory]
    [InlineData("class S { public int Count { get; set; } }", "S.Count has a setter")]
    [InlineData("class S { public int Count; }", "S.Count has a setter")]
    [InlineData("record S(List<string> Items);", "S.Items is a List<string>")]
    [InlineData("record S(IDictionary<string, int> Items);", "S.Items is a IDictionary<string, int>")]
    [InlineData("record S(Queue<int> Items);", "S.Items is a Queue<int>")]
    [InlineData("record S(ImmutableList<Item> Items); class Item { public int Count { get; set; } }", "Item.Count has")]
    [InlineData("record S(Item[] Items); record Item(HashSet<int> Seen);", "Item.Seen is a HashSet<int>")]
    [InlineData("record struct S(List<int> Items);", "S.Items is a List<int>")]
    [InlineData("class S : List<int> { }", "it is a S")]
    [InlineData("record S(System.Text.Json.Nodes.JsonObject Json);", "S.Json is a JsonObject")]
    public async Task StateThatChangesInPlace_IsReported(string state, string message)
    {
        Diagnostic found = Assert.Single(await AnalyzeAsync(state, ""));
        Assert.Equal("PAX040", found.Id);
        Assert.Contains(message, found.GetMessage(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("record S(int Count, string Name, DateTimeOffset Since, Guid? Id, byte[] Hash, Uri Link);")]
    [InlineData("record S(ImmutableSortedDictionary<string, int> Items, ImmutableArray<S> Children);")]
    [InlineData("record S(IReadOnlyList<int> Items, IReadOnlyDictionary<string, S> Children, IEnumerable<int> More);")]
    [InlineData("record S(System.Collections.ObjectModel.ReadOnlyCollection<int> Items, LockKey Key, Pid Pid);")]
    [InlineData("record S(System.Collections.Frozen.FrozenDictionary<string, int> Items, (int X, int Y) Point);")]
    [InlineData("struct S { public int Count { get; set; } }")]
    [InlineData("class S { public int Count { get; init; } public int Twice => Count * 2; public static int Other; }")]
    [InlineData("class S { public int Count { get; private set; } }")]
    [InlineData("enum S { A }")]
    public async Task StateThatOnlyASaveChanges_IsNotReported(string state) =>
        Assert.Empty(await AnalyzeAsync(state, ""));

    [Theory]
    [InlineData("void F() { state.SaveAsync(default!); }")]
    [InlineData("ValueTask F() { state.SaveAsync(default!); return default; }")]
    [InlineData("void F() => state.DeleteAsync().AsTask();")]
    [InlineData("void F() { state.SaveWithRemindersAsync(default!, ReminderChange.Forget(\"a\")); }")]
    [InlineData("async Task F() { await Task.Yield(); _ = state.SaveAsync(default!); }")]
    [InlineData("Action F() => () => state.SaveAsync(default!);")]
    [InlineData("void F(ProcessContext c) { c.RemindAsync(\"a\", Schedule.In(TimeSpan.Zero)); }")]
    public async Task SaveThatIsNotAwaited_IsReported(string method) =>
        Assert.Equal("PAX041", Assert.Single(await AnalyzeAsync("record S(int Count);", method)).Id);

    [Theory]
    [InlineData("async Task F() { await state.SaveAsync(default!); await state.DeleteAsync().ConfigureAwait(false); }")]
    [InlineData("ValueTask F() => state.SaveAsync(default!);")]
    [InlineData("Func<ValueTask> F() => () => state.SaveAsync(default!);")]
    [InlineData("async Task F() { ValueTask save = state.SaveAsync(default!); await Task.Yield(); await save; }")]
    [InlineData("Task F() => Task.WhenAll(state.SaveAsync(default!).AsTask());")]
    public async Task SaveThatIsAwaited_IsNotReported(string method) =>
        Assert.Empty(await AnalyzeAsync("record S(int Count);", method));

    /// <summary>The compiler itself reports these, so the analyzer does not.</summary>
    [Fact]
    public void StatementInAnAsyncMethod_IsReportedByTheCompiler() =>
        Assert.Equal(
            "CS4014",
            Assert
                .Single(
                    Compiled
                        .From(
                            "public class C { public async Task F(DurableState<int> s) { await Task.Yield(); s.SaveAsync(1); } }"
                        )
                        .Problems
                )
                .Id
        );

    [Theory]
    [InlineData("public class P(DurableState<int> state) : IC { public ValueTask F() => state.SaveAsync(1); }")]
    [InlineData(
        "[Process] public class P : IReminderHandler "
            + "{ public ValueTask OnReminderAsync(Reminder r, CancellationToken token) => default; }"
    )]
    public async Task ProcessWithAState_NeedsAName(string process)
    {
        const string contract = "[ProcessContract] public interface IC { ValueTask F(); }\n";
        Assert.Equal("PAX042", Assert.Single(await Compiled.AnalyzeAsync(contract + process)).Id);
        string named = process.Replace("[Process] ", "", StringComparison.Ordinal);
        Assert.Empty(await Compiled.AnalyzeAsync(contract + "[Process(\"p\")] " + named));
    }

    [Theory]
    [InlineData(true, "public ValueTask Write() => state.SaveAsync(1);", "PAX045")]
    [InlineData(true, "private ValueTask Helper() => state.SaveWithRemindersAsync(1);", "PAX045")]
    [InlineData(true, "public async ValueTask Write() => await state.UpdateAsync(n => n + 1);", null)]
    [InlineData(true, "public ValueTask Write() => state.DeleteAsync();", null)]
    [InlineData(false, "public ValueTask Write() => state.SaveAsync(1);", null)]
    [InlineData(true, "public ValueTask Read() => state.SaveAsync(1);", "PAX046")]
    [InlineData(false, "ValueTask IC.Read() => state.DeleteAsync();", "PAX046")]
    [InlineData(false, "public async ValueTask Read() => await state.UpdateAsync(n => n);", "PAX046")]
    [InlineData(false, "public async ValueTask Read() { Func<ValueTask> later = () => state.SaveAsync(1); }", null)]
    [InlineData(false, "public async IAsyncEnumerable<int> All() { await state.SaveAsync(1); yield break; }", "PAX046")]
    public async Task SaveThatInterleaves_GetsAHint(bool isFullyInterleaved, string method, string? id)
    {
        IReadOnlyList<Diagnostic> found = await Compiled.AnalyzeAsync(
            $$"""
            [ProcessContract] public interface IC
            {
                ValueTask Write() => default;
                [AlwaysInterleave] ValueTask Read() => default;
                IAsyncEnumerable<int> All() => null!;
            }
            [Process("p", FullyInterleaved = {{(isFullyInterleaved ? "true" : "false")}})]
            public class P(DurableState<int> state) : IC, IProcessStart
            {
                public ValueTask OnStartAsync(CancellationToken token) => state.SaveAsync(0);
                {{method}}
            }
            """
        );
        Assert.Equal(id, found.SingleOrDefault()?.Id);
        Assert.All(found, static d => Assert.Equal(DiagnosticSeverity.Info, d.Severity));
    }

    [Theory]
    [InlineData("[Process] public class P(Shop db);", "PAX029")]
    [InlineData("[Process] public class P { public P(int n, DbContext db) { } }", "PAX029")]
    [InlineData("[Process] public class P(Outlet? db = null);", "PAX029")]
    [InlineData("[Process] public class P(IDbContextFactory<Shop> contexts);", null)]
    [InlineData("public class Controller(Shop db);", null)]
    public async Task DbContextOfAnActor_GetsAHint(string source, string? id)
    {
        IReadOnlyList<Diagnostic> found = await Compiled.AnalyzeAsync(
            $"""
            namespace Microsoft.EntityFrameworkCore;
            public class DbContext;
            public interface IDbContextFactory<T>;
            public class Shop : DbContext;
            public class Outlet : Shop;
            {source}
            """
        );
        Assert.Equal(id, found.SingleOrDefault()?.Id);
        Assert.All(found, static d => Assert.Equal(DiagnosticSeverity.Info, d.Severity));
    }

    private static Task<IReadOnlyList<Diagnostic>> AnalyzeAsync(string state, string method) =>
        Compiled.AnalyzeAsync(
            $"public {state} public class Service(DurableState<S> state) {{ public DurableState<S> Kept => state; public {(method.Length == 0 ? "int X;" : method)} }}"
                .Replace("; record Item", "; public record Item", StringComparison.Ordinal)
                .Replace("; class Item", "; public class Item", StringComparison.Ordinal)
        );
}
