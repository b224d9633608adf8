using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Paxtor.Serialization;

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
                public class Outer<T> { [PaxtorKey("inner")] public record Inner(T Value); public enum Kind { One }
                    public record Deeper(Outer<List<T>>.Deeper? Next); }
                file record Local(int Number);
                public record Keep(Outer<int>.Deeper? Deeper);
                public static class AreNeeded;
                public interface IKinded { static abstract int Kind { get; } }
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
                    public Keep? Keep { get; init; }
                    public IKinded[]? Kinds { get; init; }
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
        string code = Generate(compilation);
        Assert.Contains("Keep(typeof(global::Outer<>.Inner));", code, StringComparison.Ordinal);
        Assert.Contains(
            "AddContract<global::Paxtor.Generated.global_IStore_1<(int, global::System.Guid)>",
            code,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(LanguageVersion.CSharp7_3, false)]
    [InlineData(LanguageVersion.CSharp9, true)]
    public void AProjectWithAnOlderLanguageVersion_Compiles(LanguageVersion version, bool isGenerated)
    {
        SyntaxTree source = CSharpSyntaxTree.ParseText(
            "class Late : System.Exception { public Paxtor.DurableState<int?[]> State() => null; }",
            new CSharpParseOptions(version),
            cancellationToken: TestContext.Current.CancellationToken
        );
        CSharpCompilation empty = Compiled.Sources();
        string code = Generate(
            empty
                .WithOptions(empty.Options.WithNullableContextOptions(NullableContextOptions.Disable))
                .AddSyntaxTrees(source)
        );
        Assert.Equal(isGenerated, code.Length > 0);
    }

    /// <summary>Otherwise one kind of node skips the field of a state that the other kind has saved.</summary>
    [Fact]
    public void TheSource_SaysOfEachFieldWhatTheILSays()
    {
        Compiled compiled = Compiled.From(
            """
            using System.Collections.ObjectModel;
            using System.Linq;
            public class State(int[] items, int captured)
            {
                private const int Max = 10;
                private readonly List<int> list = [];
                private readonly HashSet<int> set = new(items);
                private readonly SortedSet<int> sorted = new(Comparer<int>.Create((a, b) => b - a));
                private readonly ImmutableArray<int> frozen = [];
                private readonly int limit = Max, low = -1, sum = items.Sum();
                private readonly long wide = 5;
                [System.Xml.Serialization.XmlIgnore] private int[] array = [];
                public int[] Spread => [.. list];
                public List<int> SpreadList => [.. set];
                public int[] SpreadArray => [.. array];
                public int[] SpreadStruct => [.. frozen];
                public int[] Longer => [.. list, 1];
                public IReadOnlyList<int> SpreadInterface => [.. list];
                public List<int> New => new(list);
                public ReadOnlyCollection<int> Wrapped => new(list);
                public Collection<int> Named => new Collection<int>(list);
                public List<int> Static => Enumerable.ToList(this.set);
                public IEnumerable<int> Sorted => sorted;
                public IEnumerable<int> Boxed => frozen;
                public IEnumerable<int> Filtered => list.Where(i => i > 0);
                public IReadOnlyList<int> Local { get { List<int> copy = set.ToList(); return copy.AsReadOnly(); } }
                public int Guarded { get { GC.KeepAlive(this); return limit; } }
                public long Widened => low;
                public int Twice => 2 * sum;
                public long Wide => wide;
                public int Captured => captured;
                public static object? Use(DurableState<State> state) => state;
            }
            """
        );
        string code = Generate(compiled.Compilation);
        Type type = compiled.Load().GetType("State")!;

        Assert.Equal(
            DataField.Of(type).Select(f => Describe(f, type.GetConstructors()[0])).Order(StringComparer.Ordinal),
            code.Split('\n')
                .Where(static l => l.Contains("AddField", StringComparison.Ordinal))
                .Select(static l => l[l.IndexOf('"', StringComparison.Ordinal)..^2])
        );
    }

    /// <summary>Returns what the IL says of a field, as the arguments of the generated <c>AddField</c>.</summary>
    internal static string Describe(DataField f, ConstructorInfo? constructor)
    {
        return $"\"{f.Field.Name}\", {Text(f.IsConstant())}, "
            + $"{Text(f.Field.IsInitOnly && f.IsComputedBy(constructor))}, {List(f.Views)}, {List(f.Readers)}";

        static string Text(bool value) => value ? "true" : "false";
        static string List(PropertyInfo[] all) =>
            $"new string[] {{ {string.Join(", ", all.Select(static p => $"\"{p.Name}\""))} }}";
    }

    [Theory]
    [InlineData("record S(Stack<int> Items);", "false")]
    [InlineData("class S(Stack<int> items) { public Stack<int> Items { get; } = items; }", "false")]
    [InlineData("record S(Stack<int> Items) { public Stack<int> Items { get; init; } = new(Items); }", "true")]
    [InlineData("class S { Stack<int> s = []; public Stack<int> Items { get => s; set => s = new(value); } }", "true")]
    public void CodeThatReversesAStack_IsReported(string type, string expected) =>
        Assert.Contains(
            $"AddStack(typeof(global::S), \"Items\", {expected});",
            Generate(Compiled.From($"{type} interface IUse {{ DurableState<S> State(); }}").Compilation),
            StringComparison.Ordinal
        );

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

    /// <summary>Returns the generated code, which must compile without a warning.</summary>
    internal static string Generate(Compilation compilation)
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        GeneratorRunResult result = CSharpGeneratorDriver
            .Create(
                [new TrimmingGenerator().AsSourceGenerator()],
                parseOptions: (CSharpParseOptions)compilation.SyntaxTrees.First().Options
            )
            .RunGeneratorsAndUpdateCompilation(compilation, out Compilation after, out _, token)
            .GetRunResult()
            .Results.Single();
        Assert.Null(result.Exception);
        Assert.DoesNotContain(after.GetDiagnostics(token), static d => d.Severity >= DiagnosticSeverity.Warning);
        return string.Concat(result.GeneratedSources.Select(static s => s.SourceText.ToString()));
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
