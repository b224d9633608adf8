using System.Diagnostics.CodeAnalysis;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Paxtor.Generators.Tests;

public sealed class TrimmingGeneratorTests
{
    /// <summary>Every project gets this code, so it must compile whatever the types are.</summary>
    [Fact]
    public void AwkwardTypes_Compile()
    {
        Compilation compilation = Compiled
            .From(
                """
                [Obsolete("gone", true)] public class Gone;
                [Obsolete] public record Old(int Number);
                [System.Diagnostics.CodeAnalysis.Experimental("NEW1")] public record Fresh(int Number);
                public record Endless<T>(Endless<List<T>>? Next);
                public class Outer<T> { [PaxtorKey("inner")] public record Inner(T Value); public enum Kind { One } }
                file record Local(int Number);
                #pragma warning disable CS0169, CS0612, CS0649, NEW1
                public unsafe class Odd(List<int> captured)
                {
                    private record Hidden(int Number);
                    private readonly int limit = 5;
                    private Hidden? hidden;
                    private List<Hidden>? list;
                    private int*[]? pointers;
                    private int[,]? square;
                    private Dictionary<string, dynamic>? loose;
                    public int Limit => limit;
                    public IReadOnlyList<int> Captured => captured;
                    public Span<int> Span => default;
                    [Obsolete] public Gone? Gone => null;
                    public (int @class, string? b, int c, int d, int e, int f, int g, long? h) Long { get; init; }
                    public Dictionary<int, string?>.KeyCollection? Keys { get; init; }
                    public ILookup<int, Old>? Lookup { get; init; }
                    public Outer<int>.Kind? Kind { get; init; }
                    public ImmutableSortedDictionary<string, ImmutableArray<Fresh?>>? Deep { get; init; }
                    public Endless<int>? Endless { get; init; }
                    public nint Handle { get; init; }
                }
                [ProcessContract] public interface IStore<T> { ValueTask<T?> GetAsync(T key, CancellationToken token); }
                file class Actor<T>(DurableState<Odd> a, DurableState<Local> b, DurableState<T> c, [StartArgument] int? d)
                {
                    public object[] All(INames names) => [a, b, c, d!, names.Get<IStore<(int, Guid)>>(1), names.Get<IStore<T>>(1)];
                }
                """.Insert(0, "using System.Linq;\n")
            )
            .Compilation;
        GeneratorRunResult result = CSharpGeneratorDriver
            .Create(
                [new TrimmingGenerator().AsSourceGenerator()],
                parseOptions: (CSharpParseOptions)compilation.SyntaxTrees.First().Options
            )
            .RunGeneratorsAndUpdateCompilation(
                compilation,
                out Compilation after,
                out _,
                TestContext.Current.CancellationToken
            )
            .GetRunResult()
            .Results.Single();

        Assert.Null(result.Exception);
        Assert.DoesNotContain(after.GetDiagnostics(TestContext.Current.CancellationToken), static d =>
            d.Severity >= DiagnosticSeverity.Warning
        );
        string code = result.GeneratedSources.Single().SourceText.ToString();
        Assert.Contains("\"limit\", true, new string[] { \"Limit\" }", code, StringComparison.Ordinal);
        Assert.Contains("\"<captured>P\", false, new string[] { \"Captured\" }", code, StringComparison.Ordinal);
        Assert.Contains("Keep(typeof(global::Outer<>.Inner));", code, StringComparison.Ordinal);
        Assert.Contains(
            "AddContract<global::Paxtor.Generated.global_IStore_1<(int, global::System.Guid)>",
            code,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("true", "PAX013 PAX013")]
    [InlineData("", "")]
    public async Task AContractWithoutGeneratedCode_IsRefusedOnlyWithTrimming(string trims, string expected)
    {
        Compilation library = Compiled.Sources("[Paxtor.ProcessContract] public interface IBare { void Ping(); }");
        Compilation program = Compiled
            .From(
                """
                [ProcessContract] public interface IOwn { void Ping(); }
                public class Bare : IBare { public void Ping() { } }
                public static class Uses
                {
                    public static object[] All(INames n, ProcessOptions o) => [n.Get<IBare>(1), o.Add<Bare>(), n.Get<IOwn>(1), n.Get<ISupervisor>(1)];
                }
                """
            )
            .Compilation.AddReferences(library.ToMetadataReference());

        IEnumerable<Diagnostic> found = await program
            .WithAnalyzers([new TrimmingAnalyzer()], new AnalyzerOptions([], new Provider(new Properties(trims))))
            .GetAnalyzerDiagnosticsAsync(TestContext.Current.CancellationToken);

        Assert.Equal(expected, string.Join(' ', found.Select(static d => d.Id)));
    }

    private sealed class Provider(AnalyzerConfigOptions options) : AnalyzerConfigOptionsProvider
    {
        public override AnalyzerConfigOptions GlobalOptions => options;

        public override AnalyzerConfigOptions GetOptions(SyntaxTree tree) => options;

        public override AnalyzerConfigOptions GetOptions(AdditionalText textFile) => options;
    }

    private sealed class Properties(string trims) : AnalyzerConfigOptions
    {
        public override bool TryGetValue(string key, [NotNullWhen(true)] out string? value) =>
            (value = key == "build_property.EnableTrimAnalyzer" ? trims : null) is not null;
    }
}
