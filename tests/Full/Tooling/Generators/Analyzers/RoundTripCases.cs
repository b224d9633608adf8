namespace Paxtor.Generators.Tests;

/// <summary>Declarations of a type <c>S</c>, which the tests use as a state or in a message.</summary>
internal static class RoundTripCases
{
    private const string NoCase = "StringComparer.OrdinalIgnoreCase";

    /// <summary>Each with a part of the message of PAX043.</summary>
    public static readonly (string Source, string Message)[] Lost =
    [
        (
            "record S { ImmutableList<int> x = []; public int N => x.Count; S F() => this with { x = x.Add(1) }; }",
            "S.x holds data that the serializer does not restore, so saving the state of P fails: "
                + "mark it with [JsonInclude], or mark it with [JsonIgnore] if it need not be preserved"
        ),
        ("record S(int A) { int x; S F(int i) => A > 0 ? this : this with { x = i }; }", "S.x holds"),
        ("class S { int x; void F(int i) => x = i; }", "S.x holds"),
        ("class S { int x; void F() => x++; void G() => x--; }", "S.x holds"),
        ("class S { int x; void F(int i) { if (i > 0) x += i; } }", "S.x holds"),
        ("class S { int x; void F(int i) { if (x > i) { throw new Exception(); } x = i; } }", "S.x holds"),
        ("class S { bool x; void F() => x = true; }", "S.x holds"),
        ("class S { int x = 5; void F(int i) => x = i; }", "S.x holds"),
        ("class S { readonly List<int> x = []; void F(int i) => x.Add(i); }", "remove readonly and mark it"),
        ("class S { List<int> x; public S() { x = new(); } void F(int i) => x.Add(i); }", "S.x holds"),
        ("class S { Dictionary<int, int> x = []; void F(int i) => x[i] = i; }", "S.x holds"),
        ("class S { int[] x = new int[3]; void F(int i) => x[i]++; }", "S.x holds"),
        ("class S { List<int> x = []; public int[] X => [.. x]; void F(int i) => x.Add(i); }", "S.x holds"),
        ("class S { int x; public S() { } public S(int i) { x = i; } }", "S.x holds"),
        ("struct S { int x; public S(int i) { x = i; } }", "S.x holds"),
        ("class S { int X { get; } public S() { } public S(int i) { X = i; } }", "add an init accessor and mark it"),
        ("record S { internal int X { get; init; } } class U { S F(S s) => s with { X = 1 }; }", "S.X holds"),
        ("class S { public int X { private get; set; } } class U { S F() => new() { X = 1 }; }", "make its getter"),
        ("class S : B<int>; class B<T> { T? x; void F(T i) => x = i; }", "B.x holds"),
        ("record S(Dictionary<int, I[]> A); class I { int x; void F() => x++; }", "I.x holds"),
        ("class S { I[] a = []; public IList<I> A => a; } class I { int x; void F() => x++; }", "I.x holds"),
        ("[JsonDerivedType(typeof(D), 1)] abstract class S; class D : S { int x; void F() => x++; }", "D.x holds"),
        ("class S : List<I>; class I { int x; void F() => x++; }", "I.x holds"),
        (
            "class S : List<int> { public int Total { get; set; } static S F(int i) => new() { Total = i }; }",
            "S.Total is not stored, because only the elements of a collection are"
        ),
        ("record S(ILookup<int, int> X);", "cannot read the ILookup<int, int> in S.X"),
        ("record S(List<IGrouping<int, int>> X);", "cannot read the IGrouping<int, int> in S.X"),
        ("record S(A X) { S F() => this with { X = new D() }; } record A; record D : A;", "D would be read back as A"),
        ("record S(A X) { S F() => new(new D()); } record A; record D : A;", "[JsonDerivedType(typeof(D)"),
        ("record S; record D : S { ValueTask F(DurableState<S> s) => s.SaveAsync(new D()); }", "read back as S"),
        ($"record S(HashSet<string> X) {{ static S F() => new(new HashSet<string>({NoCase})); }}", "comparer of S.X"),
        (
            $"record S(ImmutableHashSet<string> X) {{ S F() => this with {{ X = X.WithComparer({NoCase}) }}; }}",
            "comparer of S.X"
        ),
        (
            $$"""
            record S
            {
                public IReadOnlyDictionary<string, int> X { get; init; } = ImmutableDictionary<string, int>.Empty;
                static S F() => new() { X = ImmutableDictionary.Create<string, int>({{NoCase}}).Add("a", 1) };
            }
            """,
            "comparer of S.X"
        ),
    ];

    /// <summary>Each with a part of the message of PAX044.</summary>
    public static readonly (string Source, string Message)[] Refused =
    [
        ("class S { public int X { get; } }", "The state of P → S.X: int: it would be written but not read back"),
        ("record S(Action X);", "S.X: Action: code cannot be sent"),
        ("record S(Box<object> X); record Box<T>(T Value);", "Box<object>.Value: object"),
        ("abstract class S;", "it is abstract"),
        ("class S(int y) { public int X => y; }", "constructor parameter 'y'"),
        ("record S(Xunit.ITestOutputHelper X);", "it is an interface"),
        ("[StateFrom(typeof(B))] record S; [StateFrom(typeof(A))] record B; record A(object X);", "A.X: object"),
    ];

    public static readonly string[] Tolerated =
    [
        // Computed.
        "record S(int A) { public object X => A; public Func<int> Y => () => A; public S Next => new(A + 1); }",
        // Restored.
        "class S { public int X { get; private set; } public int Y { get; private init; } void F(int i) => X = i; }",
        "class S { int x; public int X { get => x; private init => x = value; } void F(int i) => x = i; }",
        "class S { int x; public int X { get => x / 2; set => x = value * 2; } void F(int i) => x = i; }",
        "class S { List<int> x = []; public IReadOnlyList<int> X => x; void F(int i) => x.Add(i); }",
        "class S { int x; public int X { get { return this.x; } } void F(int i) => x = i; }",
        "class S { List<int> x = []; public IList<int> X => x.AsReadOnly(); void F(int i) => x.Add(i); }",
        "class S { int[] x = []; public IList<int> X => Array.AsReadOnly(x); void F(int i) => x[0] = i; }",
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
        "class S { int x; public S(int a) { x = a; } public int A => x + 0; void F() => x++; }",
        "record S(int A) { int x = A * 2; S F(int i) => this with { A = i, x = i * 2 }; }",
        "class S { int x; [JsonConstructor] S(int a) { F(a); } public int A => x + 0; void F(int i) => x = i; }",
        "class S(int a) : B(a); class B { int x; protected B(int a) { x = a; } public int A => x + 0; }",
        "class S : B { int x; protected override void F(int i) => x = i; } "
            + "abstract class B { public int A { get => 1; set => F(value); } protected abstract void F(int i); }",
        "record S(I A) : IJsonOnDeserialized { void IJsonOnDeserialized.OnDeserialized() => A.F(this); } "
            + "class I { S? x; public void F(S s) => x = s; }",
        "class S : Collection<int> { int x; protected override void InsertItem(int at, int i) => x += i; }",
        // Need not survive.
        "class S { [JsonIgnore] int x; [NonSerialized] int y; void F(int i) { x = i; y = i; } }",
        "class S { [System.Runtime.Serialization.IgnoreDataMember] int X { get; set; } void F(int i) => X = i; }",
        "class S { [field: NonSerialized] int X { get; set; } void F(int i) => X = i; }",
        "class S { int x; [JsonIgnore] public int X => x; void F(int i) => x = i; }",
        "class S : List<int> { [JsonIgnore] public int X { get; set; } void F(int i) => X = i; }",
        "class S { Action? x; event Action? E; List<Action> y = []; void F(Action a) { x = a; E += a; y.Add(a); } }",
        "class S { Lazy<int>? x; object? y; Lock? z; void F(Lock l) { x = new(() => 1); y = l; z = l; } }",
        "class S { Microsoft.Extensions.Logging.ILogger? x; void F(Microsoft.Extensions.Logging.ILogger l) => x = l; }",
        "class S { WeakReference<S>? x; void F(S s) => x = new(s); }",
        "record S(int A, [property: JsonIgnore] int B);",
        "class S : B { [JsonIgnore] public override Action? X => null; } class B { public virtual Action? X => null; }",
        // Caches.
        "record S(int A) { int? x; public int X => x ??= A; S F(int i) => this with { A = i, x = i }; }",
        "record S(int A) { int? x; int F() => x ?? (x = A).Value; }",
        "record S(int A) { int? x; void F() => x = x ?? A; }",
        "record S(int A) { int? x; int F() { if (x is { } y) return y; x = A; return A; } }",
        "record S(int A) { int x; bool y; int F() { if (!y) G(); return x; } void G() { x = A; y = true; } }",
        "record S(int A) { int x; public int X { get { G(); return x; } } void G() => x = A; }",
        "record S(int A) { int x; public override int GetHashCode() => x = A; }",
        "record S(int A) { int? x; static void F(S s) { if (s.x is null) s.x = s.A; } }",
        "class S { Dictionary<int, int> x = []; int F(int i) => x.TryGetValue(i, out int y) ? y : x[i] = i; }",
        "class S { List<int> x = []; void F(int i) { while (x.Count < i) x.Add(1); } }",
        "class S { string? x; string F() => LazyInitializer.EnsureInitialized(ref x, () => \"a\"); }",
        // May never hold data when it is stored.
        "class S { int x; static int y; List<int> z = []; public int X => x + z.Count; void F() => y++; }",
        "class S { ImmutableList<int> x = []; object F() => x.Add(1); }",
        "class S { int x = 5; void F() => x = 5; }",
        "class S { List<int> x = []; int y; S F() => new() { x = [.. x], y = y }; S G() => new() { x = x.ToList() }; }",
        "class S { int x; void F() { x++; x--; } }",
        "class S { bool x; void F() { x = true; x = false; } }",
        "class S { List<int> x = []; void F(int i) => x.Add(i); void G() => x.Clear(); }",
        "class S { public int X { private get; set; } }",
        "class S : List<int> { public int Total { get; set; } public int Twice => 2 * Count; }",
        "record S(ILookup<int, int>? X, ArraySegment<int>? Y);",
        "[StateFrom(typeof(A))] record S; class A { int x; void F() => x++; }",
        // Never read.
        "record S(int[] A) { public ILookup<int, int> X => A.ToLookup(a => a); }",
        "class S { public I X => new(); } class I { int x; void F() => x++; }",
        "record S(Id<IDisposable> X); record struct Id<T>(int Value);",
        // Converters and other serializers.
        "[JsonConverter(typeof(int))] class S { int x; void F() => x++; }",
        "[C] class S { int x; public int Y { get; } void F() => x++; } class C : JsonConverterAttribute;",
        "record S([property: JsonConverter(typeof(int))] ILookup<int, int> X);",
        "class S { int x; public int Y { get; } void F() => x++; } abstract class C : JsonConverter<S>;",
        "[System.Runtime.Serialization.DataContract] class S { int x; public int Y { get; } void F() => x++; }",
        "class S { [JsonExtensionData] public Dictionary<string, System.Text.Json.JsonElement> X { get; } = []; }",
        // A [JsonConstructor] of another assembly may be private.
        "record S(Xunit.TestContext X);",
        // Derived types and comparers that come back.
        "record S(A X) { S F() => new(new D()); } [JsonDerivedType(typeof(D), 1)] record A; record D : A;",
        "record S(A X) { S F() => new(new A()); A G() => new D(); } record A; record D : A;",
        "record S(HashSet<string> X) { S F() => new(new HashSet<string>(StringComparer.Ordinal)); }",
        $"record S(B<int> X) {{ B<HashSet<string>> F() => new(new({NoCase})); }} record B<T>(T Value);",
        $"record S(HashSet<string> X) {{ S F() => new(X.Distinct({NoCase}).ToHashSet()); }}",
        $"record S {{ public HashSet<string> X {{ get; init; }} = new({NoCase}); "
            + $"S F() => new() {{ X = new({NoCase}) }}; }}",
        $$"""
            record S(HashSet<string> X)
            {
                public HashSet<string> X { get; init; } = new(X, {{NoCase}});
                S F() => new S(new HashSet<string>({{NoCase}})) with { X = new({{NoCase}}) };
            }
            """,
        $$"""
            record S
            {
                public S(HashSet<string> x) => X = new(x, {{NoCase}});
                public HashSet<string> X { get; init; }
                S F() => new S(new HashSet<string>({{NoCase}})) with { X = new({{NoCase}}) };
            }
            """,
        $$"""
            record S
            {
                static readonly ImmutableHashSet<string> Empty = ImmutableHashSet.Create<string>({{NoCase}});
                public ImmutableHashSet<string> X { get; init; } = Empty;
                S F(string[] all) => this with { X = all.ToImmutableHashSet({{NoCase}}) };
            }
            """,
        // Walks that must end.
        "[StateFrom(typeof(S))] record S(S[] Next);",
        "record S(N<int> X); record N<T>(N<T[]>? Next);",
    ];
}
