using Docs;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Paxtor.Generators.Loop;

namespace Repository;

/// <summary>
/// The check that keeps Paxtor's own code on its event loop, run on small classes with the real types.
/// </summary>
public sealed class LoopCheckTests
{
    private const string Surroundings = """
        using System;
        using System.Collections.Generic;
        using System.IO;
        using System.Threading.Tasks;
        using Paxtor.Coordination;
        using Paxtor.Foundation.Loop;

        abstract class World
        {
            protected static ICoordinationStore Store;
            protected static LoopCompletion<int> Done;
            protected static Stream Stream;
            protected static IAsyncEnumerable<int> Numbers;

            protected static async ValueTask UnmarkedAsync() => await Task.Yield();

            protected static void RunOnLoop([OnLoop] Func<ValueTask> code) { }
        }

        [OnLoop] abstract class Marked : World;

        [OnLoop] interface IMarked { ValueTask RunAsync(); }

        """;

    [Theory]
    [InlineData("async ValueTask A() => await Done.Task;")]
    [InlineData("async ValueTask A() => await Store.RevokeLeaseAsync(default);")]
    [InlineData("async ValueTask A() => await B(); async ValueTask B() => await Done.Task;")]
    [InlineData("async ValueTask A() { ValueTask<int> later = Done.Task; await later; }")]
    [InlineData("async ValueTask A(Func<ValueTask> code) => await code();")]
    [InlineData("ValueTask<int> A(bool known) => known ? new(1) : Done.Task;")]
    [InlineData("ValueTask A(bool known) => known ? ValueTask.CompletedTask : new ValueTask(Done, 0);")]
    [InlineData("ValueTask A() => Store.DisposeAsync();")]
    [InlineData("async ValueTask A(Generated g) => await Store.RevokeLeaseAsync(g.Lease);")]
    [InlineData("ValueTask<int> A() { Func<ValueTask> other = () => { return UnmarkedAsync(); }; return Done.Task; }")]
    public void LoopCode_MayAwaitLoopCode(string members) =>
        Assert.Empty(Problems($"[OnLoop] class C : World {{ {members} }}"));

    [Theory]
    [InlineData("async ValueTask A() => await Task.Run(() => 1);", "Task.Run")]
    [InlineData("async Task A(Task other) => await other;", "other")]
    [InlineData("async ValueTask A() => await Task.Yield();", "Task.Yield")]
    [InlineData("async ValueTask A() => await Stream.WriteAsync(new byte[1].AsMemory());", "Stream.WriteAsync")]
    [InlineData("async ValueTask A() => await UnmarkedAsync();", "UnmarkedAsync")]
    [InlineData("async ValueTask A() { ValueTask later = UnmarkedAsync(); await later; }", "later")]
    [InlineData("async ValueTask A(bool b) => await (b ? default : UnmarkedAsync());", "UnmarkedAsync")]
    [InlineData("async ValueTask A() => await Done.Task.AsTask();", "AsTask")]
    [InlineData("async ValueTask A() => await Done.Task.ConfigureAwait(false);", "ConfigureAwait")]
    [InlineData("async ValueTask A() { await using Stream open = Stream; }", "await using")]
    [InlineData("async ValueTask A() { await foreach (int n in Numbers) { } }", "await foreach")]
    [InlineData("ValueTask A(Task other) => new(other);", "new(other)")]
    [InlineData("ValueTask A() { return UnmarkedAsync(); }", "UnmarkedAsync")]
    [InlineData("void A() { async ValueTask B() => await Task.Yield(); }", "Task.Yield")]
    [InlineData("async ValueTask A() { await B(); ValueTask B() => UnmarkedAsync(); }", "UnmarkedAsync")]
    [InlineData("async ValueTask A() => await (Stream?.DisposeAsync() ?? default);", "DisposeAsync")]
    [InlineData("async ValueTask A(Generated g) => await Stream.WriteAsync(g.Bytes);", "Stream.WriteAsync")]
    [InlineData("class Inner { async ValueTask A() => await Task.Yield(); }", "Task.Yield")]
    public void LoopCode_ThatWouldLeaveTheLoop_IsRejected(string members, string where)
    {
        (string id, string code) = Assert.Single(Problems($"[OnLoop] class C : World {{ {members} }}"));
        Assert.Equal("LOOP001", id);
        Assert.Contains(where, code, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("class C : World { [OnLoop] async ValueTask A() => await Task.Yield(); }")]
    [InlineData("class C : Marked { async ValueTask A() => await Task.Yield(); }")]
    [InlineData("class C : IMarked { public async ValueTask RunAsync() => await Task.Yield(); }")]
    [InlineData("class C : World { void A() => RunOnLoop(async () => await Task.Yield()); }")]
    public void Mark_CoversMembers_DerivedTypes_Implementations_AndLambdas(string type) =>
        Assert.Equal(("LOOP001", "await Task.Yield()"), Assert.Single(Problems(type)));

    [Theory]
    [InlineData("await Done.Task")]
    [InlineData("await Store.RevokeLeaseAsync(default).ConfigureAwait(false)")]
    [InlineData("await Store.RevokeLeaseAsync(default).AsTask()")]
    public void OtherCode_CannotAwaitLoopCode(string code) =>
        Assert.Equal(("LOOP002", code), Assert.Single(Problems($"class C : World {{ async Task A() => {code}; }}")));

    [Fact]
    public void OtherCode_CannotPassLoopCodeOn() =>
        Assert.Equal(
            ("LOOP002", "Done.Task"),
            Assert.Single(Problems("class C : World { ValueTask<int> A() => Done.Task; }"))
        );

    private static List<(string Id, string Code)> Problems(string type)
    {
        string source = Surroundings + type;
        // Under the name of this assembly, which sees the attribute.
        CSharpCompilation compilation = CSharpCompilation.Create(
            typeof(LoopCheckTests).Assembly.GetName().Name,
            [CSharpSyntaxTree.ParseText(source)],
            CSharpExamples.References,
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary)
        );
        // The type Generated stands for what another generator adds, which this one does not see.
        Assert.All(
            compilation.GetDiagnostics().Where(static d => d.Severity == DiagnosticSeverity.Error),
            static error => Assert.Contains("'Generated'", error.GetMessage(), StringComparison.Ordinal)
        );
        return
        [
            .. from problem in CSharpGeneratorDriver
                .Create(new LoopCheck())
                .RunGenerators(compilation)
                .GetRunResult()
                .Diagnostics
            let span = problem.Location.SourceSpan
            select (problem.Id, source[span.Start..span.End]),
        ];
    }
}
