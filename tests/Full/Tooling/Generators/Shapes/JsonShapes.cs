namespace Paxtor.Generators.Tests;

/// <summary>
/// What becomes of a state <c>S</c> in JSON. <see cref="JsonShapeTests"/> holds the node, the analyzer and the trimming
/// generator to this one table.
/// </summary>
/// <remarks>
/// The value of a shape comes from its longest public constructor, and then from its method <c>F</c>, which changes the
/// object or returns another. Each <c>int</c> parameter gets 3, and any other its default.
/// </remarks>
internal static class JsonShapes
{
    private const string NoCase = "StringComparer.OrdinalIgnoreCase";
    private const string Item = " partial class I { int x; public static I Full => new() { x = 1 }; }";

    /// <summary>The node rejects the value, with this in its message. The source does not prove the loss.</summary>
    public static readonly (string Source, string Message)[] Lost =
    [
        (
            "record S { ImmutableList<int> x = []; public int N => x.Count; S F() => this with { x = x.Add(1) }; }",
            "S.x "
        ),
        ("record S(int A) { int x; S F(int i) => A < 0 ? this : this with { x = i }; }", "S.x "),
        ("class S { int x; void F(int i) => x = i; }", "S.x "),
        ("class S { int x; void F() => x++; void G() => x--; }", "S.x "),
        ("class S { int x; void F(int i) { if (i > 0) x += i; } }", "S.x "),
        ("class S { int x; void F(int i) { if (x > i) { throw new Exception(); } x = i; } }", "S.x "),
        ("class S { bool x; void F() => x = true; }", "S.x "),
        ("class S { int x = 5; void F(int i) => x = i; }", "S.x "),
        ("class S { readonly List<int> x = []; void F(int i) => x.Add(i); }", "not on a readonly field"),
        ("class S { List<int> x; public S() { x = new(); } void F(int i) => x.Add(i); }", "S.x "),
        ("class S { Dictionary<int, int> x = []; void F(int i) => x[i] = i; }", "S.x "),
        ("class S { int[] x = new int[4]; void F(int i) => x[i]++; }", "S.x "),
        ("class S { int x; public S() { } public S(int i) { x = i; } }", "S.x "),
        ("struct S { int x; public S(int i) { x = i; } }", "S.x "),
        ("class S { int X { get; } public S() { } public S(int i) { X = i; } }", "S.X "),
        ("record S { internal int X { get; init; } S F() => this with { X = 1 }; }", "S.X "),
        ("class S { public int X { private get; set; } S F() => new() { X = 1 }; }", "S.X "),
        ("class S : B<int>; class B<T> { T? x; public void F(T i) => x = i; }", "S.x "),
        ("record S(Dictionary<int, I[]> A) { S F() => new(A: new() { [1] = [I.Full] }); }" + Item, "[0].x "),
        ("class S { I[] a = []; public IList<I> A => a; void F() => a = [I.Full]; }" + Item, "S.A[0].x "),
        (
            "[JsonDerivedType(typeof(I), 1)] abstract class S { static S F() => I.Full; } partial class I : S;" + Item,
            "S.x "
        ),
        ("class S : List<I> { void F() => Add(I.Full); }" + Item, "S[0].x "),
        ("class S : List<int> { public int Total { get; set; } void F(int i) => Total = i; }", "S.Total is"),
        ("record S(A X) { S F() => this with { X = new D() }; } record A; record D : A;", "S.X is a D"),
        ("closed record S { static S F() => new A(I.Full); } record A(I X) : S;" + Item, "S.X.x "),
        ("record S(U X) { S F() => new(I.Full); } union U(I, int);" + Item, "S.X.Value.x "),
        ("record S(A X) { S F() => new(new D()); } record A; record D : A;", "[JsonDerivedType] on A"),
        ($"record S(HashSet<string> X) {{ S F() => new(X: new([\"a\"], {NoCase})); }}", "S.X has the comparer"),
        (
            $"record S(ImmutableHashSet<string> X) {{ S F() => new(ImmutableHashSet.Create({NoCase}, \"a\")); }}",
            "S.X has the comparer"
        ),
        (
            $$"""
            record S
            {
                public IReadOnlyDictionary<string, int> X { get; init; } = ImmutableDictionary<string, int>.Empty;
                static S F() => new() { X = ImmutableDictionary.Create<string, int>({{NoCase}}).Add("a", 1) };
            }
            """,
            "S.X has the comparer"
        ),
        // These may be caches or of no concern, but nothing says so.
        (
            "class S { int x; public int X { get => x / 2; set => x = value * 2; } void F(int i) => x = i; }",
            "has data"
        ),
        (
            "record S(int A) { [System.Runtime.Serialization.IgnoreDataMember] int X { get; set; } "
                + "void F(int i) => X = i; }",
            "has data"
        ),
        (
            "record S(int A) { Action? x; event Action? E; List<Action> y = []; "
                + "void F(Action a) { x = a; E += a; y.Add(a); } }",
            "has data"
        ),
        (
            "record S(int A) { int x; bool y; int F() { if (!y) G(); return x; } void G() { x = A; y = true; } }",
            "has data"
        ),
        (
            "record S(int A) { Dictionary<int, int> x = []; "
                + "int F(int i) => x.TryGetValue(i, out int y) ? y : x[i] = i; }",
            "has data"
        ),
        ("record S(int A) { List<int> x = []; void F(int i) { while (x.Count < i) x.Add(1); } }", "has data"),
        (
            "record S(int A) { string? x; string F() => LazyInitializer.EnsureInitialized(ref x, () => \"a\"); }",
            "has data"
        ),
        ("record S(int A) { List<int> x = []; void F(int i) => x.Add(i); void G() => x.Clear(); }", "has data"),
    ];

    /// <summary>The node rejects the value, and PAX043 reports it with this in its message.</summary>
    public static readonly (string Source, string Message)[] CertainlyLost =
    [
        (
            "record S(ILookup<int, int> X) { S F() => new(new[] { 1 }.ToLookup(i => i)); }",
            "cannot read the ILookup<int, int> in S.X, so saving the state of P fails: use an array"
        ),
        (
            "record S(List<IGrouping<int, int>> X) { S F() => new([.. new[] { 1 }.GroupBy(i => i)]); }",
            "cannot read the IGrouping<int, int> in S.X"
        ),
        (
            "record S { S F() => new D(); ValueTask G(DurableState<S> s) => s.SaveAsync(new D()); } record D : S;",
            "D would be read back as S"
        ),
    ];

    /// <summary>The node refuses the type at its start, and PAX044 reports it with this in its message.</summary>
    public static readonly (string Source, string Message)[] Refused =
    [
        ("class S { public int X { get; } }", "The state of P → S.X: int: it would be written but not read back"),
        ("record S(Action X);", "S.X: Action: code cannot be sent"),
        ("record S(Box<object> X); record Box<T>(T Value);", "Box<object>.Value: object"),
        ("record S(System.IO.MemoryStream X);", "a stream is local"),
        ("record S(Type X);", "reflection objects"),
        ("record S(Task<int> X);", "it is local to this node"),
        ("record S(FormatException X);", "an exception cannot"),
        ("record S(nint X);", "a memory address"),
        ("record S(ILocks X);", "it belongs to this node"),
        ("record S(int[,] X);", "multidimensional"),
        ("abstract class S;", "it is abstract"),
        ("closed record S; record A(Action X) : S;", "S, derived A.X: Action"),
        ("union S(int, Action);", "S, case Action"),
        ("class S(int y) { public int X => y; }", "constructor parameter 'y'"),
        ("record S(Xunit.ITestOutputHelper X);", "it is an interface"),
        ("[StateFrom(typeof(B))] record S; [StateFrom(typeof(A))] record B; record A(object X);", "A.X: object"),
    ];

    /// <summary>The value comes back, and nothing is reported.</summary>
    public static readonly string[] Restored =
    [
        // Closed hierarchies, unions and numbers.
        "closed record S { static S F(int i) => new B(i); } closed record A : S; record B(int X) : A;",
        "[JsonPolymorphic(InferClosedTypePolymorphism = true)] closed record S { static S F() => new A(); }"
            + " record A : S;",
        "record S(O<int> X) { S F(int i) => new(new A<int>(i)); } closed record O<T>; record A<T>(T X) : O<T>;",
        "record S(U X) { S F(int i) => new(new B(i)); } union U(A, B, string); record A(int X); record B(int X);",
        "record S(System.Numerics.BigInteger X, System.Numerics.Complex Y) { S F(int i) => new(i, i); }",
        // Computed.
        "record S(int A) { public object X => A; public Func<int> Y => () => A; public S Next => new(A + 1); }",
        // Restored.
        "class S { List<int> x = []; public int[] X => [.. x]; void F(int i) => x.Add(i); }",
        "class S { public int X { get; private set; } public int Y { get; private init; } void F(int i) => X = i; }",
        "class S { int x; public int X { get => x; private init => x = value; } void F(int i) => x = i; }",
        "class S { List<int> x = []; public IReadOnlyList<int> X => x; void F(int i) => x.Add(i); }",
        "class S { int x; public int X { get { return this.x; } } void F(int i) => x = i; }",
        "class S { List<int> x = []; public IList<int> X => x.AsReadOnly(); void F(int i) => x.Add(i); }",
        "class S { int[] x = [0]; public IList<int> X => Array.AsReadOnly(x); void F(int i) => x[0] = i; }",
        "class S { List<int> x = []; public int[] X { get => x.ToArray(); } void F(int i) => x.Add(i); }",
        "class S { List<int> x = []; public List<int> X => x.ToList(); void F(int i) => x.Add(i); }",
        "class S { List<int> x = []; public IList<int> X => x.ToImmutableList(); void F(int i) => x.Add(i); }",
        "class S { List<int> x = []; public IEnumerable<int> X => x.AsEnumerable(); void F(int i) => x.Add(i); }",
        "class S { List<int> x = []; public IList<int> X => new ReadOnlyCollection<int>(x); void F() => x.Add(1); }",
        "class S { List<int> x = []; public ReadOnlyCollection<int> X => new(x); void F(int i) => x.Add(i); }",
        "class S : B<int> { public int X => x; } class B<T> { protected T? x; void F(T i) => x = i; }",
        "class S { [JsonInclude] int x; void F(int i) => x = i; }",
        "class S(int x) { [JsonInclude] readonly int x = x; }",
        "class S { [JsonInclude] public int X { private get; set; } void F(int i) => X = i; }",
        "record S(IReadOnlySet<int> A, ReadOnlyCollection<int> B, ReadOnlySet<int> C, ReadOnlyDictionary<int, int> D);",
        "record S(ConcurrentBag<int> A, Stack<int> B, ImmutableStack<int> C, ConcurrentStack<int> D);",
        // Derived from what is restored.
        "class S { int x; public S(int a) { x = -a; } public int A => -x; void F() => x++; }",
        "record S(int A) { int x = A * 2; S F(int i) => this with { A = i, x = i * 2 }; }",
        "class S(int a) : B(a); class B { int x; protected B(int a) { x = -a; } public int A => -x; }",
        "class S : B { int x; protected override void F(int i) => x = i; } "
            + "abstract class B { public int A { get => 3; set => F(value); } protected abstract void F(int i); }",
        "record S(I A) : IJsonOnDeserialized { void IJsonOnDeserialized.OnDeserialized() => A?.F(this); } "
            + "record I(int B) { S? x; public void F(S s) => x = s; }",
        "class S : Collection<int> { int x; protected override void InsertItem(int at, int i) => x += i; }",
        // Need not survive.
        "record S(int A) { [JsonIgnore] int x; [NonSerialized] int y; void F(int i) { x = i; y = i; } }",
        "record S(int A) { [field: NonSerialized] int X { get; set; } void F(int i) => X = i; }",
        "record S(int A) { int x; [JsonIgnore] public int X => x; void F(int i) => x = i; }",
        "class S : List<int> { [JsonIgnore] public int X { get; set; } void F(int i) => X = i; }",
        "record S(int A) { Lazy<int>? x; object? y; Lock? z; void F(Lock l) { x = new(() => 1); y = l; z = l; } }",
        "record S(int A) { Microsoft.Extensions.Logging.ILogger? x; "
            + "void F(Microsoft.Extensions.Logging.ILogger l) => x = l; }",
        "record S(int A) { WeakReference<S>? x; void F(S s) => x = new(s); }",
        "record S(int A, [property: JsonIgnore] int B);",
        "class S : B { [JsonIgnore] public override Action? X => null; } class B { public virtual Action? X => null; }",
        "record S(int A) { Action? x; event Action? E; void F() { x = F; E += F; } }",
        // Caches.
        "record S(int A) { int? x; public int X => x ??= A; S F(int i) => this with { A = i, x = i }; }",
        "record S(int A) { int? x; int F() => x ?? (x = A).Value; }",
        "record S(int A) { int? x; void F() => x = x ?? A; }",
        "record S(int A) { int? x; int F() { if (x is { } y) return y; x = A; return A; } }",
        "record S(int A) { int x; public int X { get { G(); return x; } } void G() => x = A; }",
        "record S(int A) { int x; public override int GetHashCode() => x = A; }",
        // May never hold data when it is stored.
        "record S(int A) { int x; static int y; List<int> z = []; public int X => x + z.Count; void F() => y++; }",
        "record S(int A) { ImmutableList<int> x = []; object F() => x.Add(1); }",
        "record S(int A) { int x = 5; void F() => x = 5; }",
        "record S(int A) { List<int> x = []; int y; S F() => new(A) { x = [.. x], y = y }; "
            + "S G() => new(A) { x = x.ToList() }; }",
        "record S(int A) { int x; void F() { x++; x--; } }",
        "record S(int A) { bool x; void F() { x = true; x = false; } }",
        "class S { public int X { private get; set; } }",
        "class S : List<int> { public int Total { get; set; } public int Twice => 2 * Count; }",
        "record S(ILookup<int, int>? X, ArraySegment<int>? Y);",
        "[StateFrom(typeof(A))] record S; class A { int x; void F() => x++; }",
        // Never read.
        "record S(int[] A) { public ILookup<int, int> X => A.ToLookup(a => a); }",
        "class S { public I X => new(); } class I { int x; void F() => x++; }",
        "record S(Id<IDisposable> X); record struct Id<T>(int Value);",
        // Derived types and comparers that come back.
        "record S(A X) { S F() => new(new D()); } [JsonDerivedType(typeof(D), 1)] record A; record D : A;",
        "record S(A X) { S F() => new(new A()); A G() => new D(); } record A; record D : A;",
        "record S(HashSet<string> X) { S F() => new(new HashSet<string>(StringComparer.Ordinal)); }",
        $"record S(B<int> X) {{ B<HashSet<string>> F() => new(new({NoCase})); }} record B<T>(T Value);",
        $"record S(HashSet<string> X) {{ S F() => new(new[] {{ \"a\" }}.Distinct({NoCase}).ToHashSet()); }}",
        $"record S {{ public HashSet<string> X {{ get; init; }} = new({NoCase}); "
            + $"S F() => new() {{ X = new({NoCase}) }}; }}",
        $$"""
            record S(HashSet<string> X)
            {
                public HashSet<string> X { get; init; } = new(X ?? [], {{NoCase}});
                S F() => new S(new HashSet<string>({{NoCase}})) with { X = new({{NoCase}}) };
            }
            """,
        $$"""
            record S
            {
                public S(HashSet<string> x) => X = new(x ?? [], {{NoCase}});
                public HashSet<string> X { get; init; }
                S F() => new S(new HashSet<string>({{NoCase}})) with { X = new({{NoCase}}) };
            }
            """,
        $$"""
            record S
            {
                static readonly ImmutableHashSet<string> Empty = ImmutableHashSet.Create<string>({{NoCase}});
                public ImmutableHashSet<string> X { get; init; } = Empty;
                S F() => this with { X = new[] { "a" }.ToImmutableHashSet({{NoCase}}) };
            }
            """,
        // A walk that must end.
        "[StateFrom(typeof(S))] record S(S[] Next);",
    ];

    /// <summary>The outcome depends on other values, projects or serializers, so the analyzer must be silent.</summary>
    public static readonly string[] Undecided =
    [
        // Values that the tests cannot make.
        "class S { int x; [JsonConstructor] S(int a) { F(a); } public int A => x + 0; void F(int i) => x = i; }",
        "record S(int A) { int? x; static void F(S s) { if (s.x is null) s.x = s.A; } }",
        // Converters and other serializers.
        "[JsonConverter(typeof(int))] class S { int x; void F() => x++; }",
        "[C] class S { int x; public int Y { get; } void F() => x++; } class C : JsonConverterAttribute;",
        "record S([property: JsonConverter(typeof(int))] ILookup<int, int> X);",
        "class S { int x; public int Y { get; } void F() => x++; } abstract class C : JsonConverter<S>;",
        "[System.Runtime.Serialization.DataContract] class S { int x; public int Y { get; } void F() => x++; }",
        "class S { [JsonExtensionData] public Dictionary<string, System.Text.Json.JsonElement> X { get; } = []; }",
        // A [JsonConstructor] of another assembly may be private.
        "record S(Xunit.TestContext X);",
        // A walk that must end.
        "record S(N<int> X); record N<T>(N<T[]>? Next);",
    ];
}
