using System.Collections.Concurrent;
using System.Collections.ObjectModel;
using System.Text.Json;
using Microsoft.CodeAnalysis;

namespace Paxtor.Generators.Tests;

/// <summary>Where and when the analyzer reports. <see cref="JsonShapeTests"/> has the shapes of states.</summary>
public sealed class RoundTripAnalyzerTests
{
    internal const string Usings = """
        using System.Collections.Concurrent;
        using System.Collections.ObjectModel;
        using System.Linq;
        using System.Text.Json.Serialization;

        """;

    internal const string Owner = " class P(DurableState<S> state);";
    private const string Lossy = "public record S(ILookup<int, int> x);";

    [Theory]
    [InlineData("[ProcessContract] public interface IC { Task F(S s); Task G(S s); }", "the arguments of IC.F")]
    [InlineData("[ProcessContract] public interface IC { IAsyncEnumerable<S> F(); }", "the result of IC.F")]
    [InlineData("[Process] public class P([StartArgument] (int, S) s);", "the start argument of P")]
    public async Task Message_ThatDoesNotComeBack_IsReportedOnce_AtTheMember(string use, string what)
    {
        Diagnostic found = Assert.Single(await AnalyzeAsync(Lossy + use));
        Assert.Contains($"so sending {what} fails", found.GetMessage(), StringComparison.Ordinal);
        Assert.Equal("x", found.Location.SourceTree!.GetText().ToString(found.Location.SourceSpan));
    }

    [Fact]
    public async Task Collections_ThatSystemTextJsonCannotRead_AreReported()
    {
        (string Name, Type Type)[] all =
        [
            ("ArraySegment<int>", typeof(ArraySegment<int>)),
            ("BlockingCollection<int>", typeof(BlockingCollection<int>)),
            ("IGrouping<int, int>", typeof(IGrouping<int, int>)),
            ("ILookup<int, int>", typeof(ILookup<int, int>)),
            ("Lookup<int, int>", typeof(Lookup<int, int>)),
            ("IOrderedEnumerable<int>", typeof(IOrderedEnumerable<int>)),
            ("IOrderedQueryable<int>", typeof(IOrderedQueryable<int>)),
            ("IQueryable<int>", typeof(IQueryable<int>)),
            ("ReadOnlyObservableCollection<int>", typeof(ReadOnlyObservableCollection<int>)),
            ("Dictionary<int, int>.KeyCollection", typeof(Dictionary<int, int>.KeyCollection)),
            ("SortedDictionary<int, int>.ValueCollection", typeof(SortedDictionary<int, int>.ValueCollection)),
        ];
        string parameters = string.Join(", ", all.Select(static (c, i) => $"{c.Name} p{i}"));
        Diagnostic[] found = await AnalyzeAsync($"[ProcessContract] public interface IC {{ Task F({parameters}); }}");
        Assert.Equal(all.Length, found.Length);
        Assert.All(all, (c, i) =>
        {
            Assert.Contains($"cannot read the {c.Name} in 'p{i}'", found[i].GetMessage(), StringComparison.Ordinal);
            Assert.Throws<NotSupportedException>(() => JsonSerializer.Deserialize("[]", c.Type));
        });
    }

    [Theory]
    [InlineData("class U { void F(ProcessOptions o, IPayloadSerializer s) => o.Serializer = s; }", 0)]
    [InlineData("class U { ProcessOptions F() => new() { Serializer = new JsonPayloadSerializer(new()) }; }", 0)]
    [InlineData("interface IOwn : IPayloadSerializer;", 0)]
    [InlineData("class U { void F(ProcessOptions o) => o.Serializer = new JsonPayloadSerializer(); }", 2)]
    public async Task Project_WithItsOwnSerializer_IsNotChecked(string use, int count) =>
        Assert.Equal(count, (await AnalyzeAsync(Lossy + Owner + "class Q(DurableState<object> state);" + use)).Length);

    [Fact]
    public async Task Member_ThatGeneratedCodeRestores_IsNotReported() =>
        Assert.Empty(
            await AnalyzeAsync(
                "partial class S { int x; void F() => x++; }" + Owner,
                """
                partial class S
                {
                    [System.CodeDom.Compiler.GeneratedCode("a", "1")]
                    public int X { get => x / 2; set => x = value * 2; }
                }
                """
            )
        );

    internal static async Task<Diagnostic[]> AnalyzeAsync(params string[] sources)
    {
        sources = [.. sources.Select(static s => Usings + s)];
        Assert.DoesNotContain(Compiled.From(sources).Problems, static d => d.Severity == DiagnosticSeverity.Error);
        // Most cases change in place, which is another finding.
        return [.. (await Compiled.AnalyzeAsync(sources)).Where(static d => d.Id != "PAX040")];
    }
}
