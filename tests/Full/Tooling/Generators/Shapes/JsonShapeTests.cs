using System.Buffers;
using System.Reflection;
using System.Text.Json;
using Microsoft.CodeAnalysis;
using Paxtor.Serialization;

namespace Paxtor.Generators.Tests;

/// <summary>
/// All that decides whether a value survives JSON agrees on <see cref="JsonShapes"/>: the node's checks of types and of
/// values, its reading of IL, the analyzer, and the generator that stands in for the IL in a trimmed program.
/// </summary>
public sealed class JsonShapeTests
{
    private const BindingFlags AnyMethod =
        BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly JsonPayloadSerializer Json = new();

    private static readonly string[] Sources =
    [
        .. JsonShapes.Lost.Concat(JsonShapes.CertainlyLost).Concat(JsonShapes.Refused).Select(static s => s.Source),
        .. JsonShapes.Restored,
        .. JsonShapes.Undecided,
    ];

    // One compilation with a file and a namespace for each shape is much cheaper than one for each.
    private static readonly string[] Files =
    [
        .. Sources.Select(static (s, i) => $"namespace N{i}; {s}{RoundTripAnalyzerTests.Owner}"),
    ];
    private static readonly Lazy<Task<Diagnostic[]>> Findings = new(static () =>
        RoundTripAnalyzerTests.AnalyzeAsync(Files)
    );
    private static readonly Lazy<(Assembly Assembly, string[] Generated)> Program = new(Compile);

    public static TheoryData<string> Restored => [.. JsonShapes.Restored];

    public static TheoryData<string> Undecided => [.. JsonShapes.Undecided];

    public static TheoryData<string, string> Lost => [.. JsonShapes.Lost];

    public static TheoryData<string, string> CertainlyLost => [.. JsonShapes.CertainlyLost];

    public static TheoryData<string, string> Refused => [.. JsonShapes.Refused];

    [Theory]
    [MemberData(nameof(Restored))]
    public async Task RestoredShape_ComesBack(string source)
    {
        Assert.Empty(await FindingsAsync(source));
        Json.Check(TypeOf(source));
        Assert.Null(LossOf(source));
        AssertGeneratorAgreesWithIL(source);
    }

    [Theory]
    [MemberData(nameof(Lost))]
    public async Task LostShape_IsRejectedByTheNodeAlone(string source, string message)
    {
        Assert.Empty(await FindingsAsync(source));
        Assert.Contains(message, LossOf(source), StringComparison.Ordinal);
        AssertGeneratorAgreesWithIL(source);
    }

    [Theory]
    [MemberData(nameof(CertainlyLost))]
    public async Task CertainlyLostShape_IsRejectedAndReported(string source, string message)
    {
        await AssertReportedAsync(source, "PAX043", message);
        Assert.NotNull(LossOf(source));
    }

    [Theory]
    [MemberData(nameof(Refused))]
    public async Task RefusedShape_IsRefusedAndReported(string source, string message)
    {
        await AssertReportedAsync(source, "PAX044", message);
        Assert.Throws<ContractException>(() => State.StateReader.Check(Json, TypeOf(source), 0));
    }

    [Theory]
    [MemberData(nameof(Undecided))]
    public async Task UndecidedShape_IsNotReported(string source) => Assert.Empty(await FindingsAsync(source));

    private static (Assembly, string[]) Compile()
    {
        Compiled compiled = Compiled.From([
            .. Files.Select(static f => $"#pragma warning disable\n{RoundTripAnalyzerTests.Usings}{f}"),
        ]);
        return (compiled.Load(), TrimmingGeneratorTests.Generate(compiled.Compilation).Split('\n'));
    }

    private static Type TypeOf(string source) => Program.Value.Assembly.GetType($"N{Sources.IndexOf(source)}.S")!;

    private static async Task<Diagnostic[]> FindingsAsync(string source) =>
        [
            .. (await Findings.Value).Where(d =>
                d.Location.SourceTree!.FilePath == $"Source{Sources.IndexOf(source)}.cs"
            ),
        ];

    private static async Task AssertReportedAsync(string source, string id, string message)
    {
        Diagnostic found = Assert.Single(await FindingsAsync(source));
        Assert.Equal(id, found.Id);
        Assert.Contains(message, found.GetMessage(), StringComparison.Ordinal);
    }

    /// <summary>Otherwise one kind of node skips the field of a state that the other kind has saved.</summary>
    private static void AssertGeneratorAgreesWithIL(string source)
    {
        Type type = TypeOf(source);
        var constructor =
            JsonSerializerOptions.Default.GetTypeInfo(type).ConstructorAttributeProvider as ConstructorInfo;
        string[] calls =
        [
            .. Program.Value.Generated.Where(l => l.Contains($"::{type.Namespace}.", StringComparison.Ordinal)),
        ];
        Assert.All(
            DataField
                .Of(type)
                .Where(static f =>
                    !f.Field.IsPublic && !f.Field.Name.EndsWith("BackingField", StringComparison.Ordinal)
                ),
            f =>
                Assert.Contains(
                    TrimmingGeneratorTests.Describe(f, constructor),
                    string.Concat(calls),
                    StringComparison.Ordinal
                )
        );
    }

    private static string? LossOf(string source) =>
        (string?)
            typeof(JsonShapeTests)
                .GetMethod(nameof(Send), AnyMethod)!
                .MakeGenericMethod(TypeOf(source))
                .Invoke(null, null);

    /// <summary>Returns what the value loses. The default mode must notice all that a full verification does.</summary>
    private static string? Send<T>()
    {
        ConstructorInfo? constructor = typeof(T).GetConstructors().MaxBy(static c => c.GetParameters().Length);
        object? made = constructor?.Invoke(Arguments(constructor));
        MethodInfo? change = typeof(T).GetMethod("F", AnyMethod);
        T value = change?.Invoke(made, Arguments(change)) is T changed ? changed : (T)made!;

        ArrayBufferWriter<byte> bytes = new();
        ((IJsonSerializer)Json).Write(bytes, value);
        string? loss = new RoundTrip(Json, warn: null).FindLoss(value, bytes.WrittenSpan);
        Exception? error = Record.Exception(() => Json.Serialize(bytes, value));
        Assert.Equal(loss is null ? null : typeof(ContractException), error?.GetType());
        return loss;

        static object?[] Arguments(MethodBase method) =>
            [.. method.GetParameters().Select(static p => p.ParameterType == typeof(int) ? (object)3 : null)];
    }
}
