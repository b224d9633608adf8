using System.Security.Cryptography;
using System.Text;
using Microsoft.CodeAnalysis.CSharp;

namespace Paxtor.Compatibility.Api;

/// <summary>Holds the public API against what tests/freeze-release.sh recorded at the last release.</summary>
/// <remarks>
/// It covers every library, including the F# one. It fails for a removed member; a changed signature, parameter name,
/// default value or nullability; a new <c>[Obsolete]</c>; and a new abstract or required member of a released type.
/// </remarks>
public sealed class ReleasedApiTests
{
    private const string Record = "tests/Default/Guards/Api/Released/";

    [Fact]
    public void Libraries_KeepTheReleasedApi()
    {
        SortedSet<string> current = ApiSurface.Read(
            ApiSurface.Compilation.SourceModule.ReferencedAssemblySymbols.Where(static assembly =>
                Directory.Exists(Path.Combine(Tree.Root, "src", assembly.Name))
                && assembly.Name is not ("Paxtor.Cli" or "Paxtor.Generators" or "Paxtor.Generators.Loop")
            )
        );
        // The next record.
        File.WriteAllLines(Path.Combine(AppContext.BaseDirectory, "api.txt"), current);

        string[] breaks = [.. ApiSurface.Breaks(Lines(Record + "api.txt").ToHashSet(), current)];

        Assert.True(
            breaks.Length == 0,
            "These changes break programs that were written against a release. Keep the old signature as an overload, "
                + $"and give new members a default body (docs/reference/upgrading.md).\n{string.Join('\n', breaks)}"
        );
    }

    [Fact]
    public void ShippedFiles_AreThoseOfTheLastRelease() =>
        Assert.All(Lines(Record + "shipped.sha256").Select(static line => line.Split("  ")), static recorded =>
        {
            byte[] text = Encoding.UTF8.GetBytes(Tree.Read(recorded[1]).ReplaceLineEndings("\n"));
            Assert.True(
                Convert.ToHexStringLower(SHA256.HashData(text)) == recorded[0],
                $"{recorded[1]} was edited. Restore it: only tests/freeze-release.sh writes it. "
                    + "Additions go into PublicAPI.Unshipped.txt or added.txt (docs/reference/upgrading.md)."
            );
        });

    [Fact]
    public void UnshippedFiles_RemoveNothing() =>
        Assert.Empty(
            from file in Tree.Files("src", "PublicAPI.Unshipped.txt")
            from line in File.ReadLines(file)
            where line.Contains("*REMOVED*", StringComparison.Ordinal)
            select $"{Tree.Relative(file)}: {line}"
        );

    [Theory]
    [Trait("Run", "Full")]
    [InlineData("class C { public void M() {} }", "class C { internal void M() {} }")]
    [InlineData("class C { public void M() {} }", "class C { [System.Obsolete] public void M() {} }")]
    [InlineData("class C { public void M() {} }", "class C { public void M(int a = 0) {} }")]
    [InlineData("class C { public void M(int a) {} }", "class C { public void M(int b) {} }")]
    [InlineData("class C { public void M(int a = 1) {} }", "class C { public void M(int a = 2) {} }")]
    [InlineData("class C { public string P => \"\"; }", "class C { public string? P => null; }")]
    [InlineData("class C { public int P { get; init; } }", "class C { public int P { get; set; } }")]
    [InlineData("class C { public virtual void M() {} }", "class C { public void M() {} }")]
    [InlineData("class C {}", "sealed class C {}")]
    [InlineData("class C {}", "abstract class C { public C() {} }")]
    [InlineData("class C : System.Exception {}", "class C {}")]
    [InlineData("class C<T> {}", "class C<T> where T : class {}")]
    [InlineData("sealed class C {}", "sealed class C { public required int P { get; set; } }")]
    [InlineData("enum E { A, B }", "enum E { B, A }")]
    [InlineData("interface I {}", "interface I { void M(); }")]
    [InlineData("interface I {}", "interface I : System.IDisposable {}")]
    [InlineData("interface I { void M() {} }", "interface I { void M(); }")]
    [InlineData("interface I { int P { get; } }", "interface I { int P { get; set; } }")]
    [InlineData("abstract class C {}", "abstract class C { protected abstract void M(); }")]
    [InlineData("abstract class C {}", "abstract class C { internal abstract void M(); }")]
    public void BreakingChange_IsReported(string released, string current) =>
        Assert.NotEmpty(ApiSurface.Breaks(Read(released), Read(current)));

    [Theory]
    [InlineData("class C { public void M() {} }", "class C { public void M() {} public void M(int a) {} }")]
    [InlineData("class C { public int P { get; } }", "class C { public int P { get; set; } }")]
    [InlineData("class C { public void M() {} }", "class C : B {} public class B { public void M() {} }")]
    [InlineData("interface I {}", "interface I { void M() {} } public interface J { void M(); }")]
    [InlineData("interface I { void M(); }", "interface I { void M() {} }")]
    [InlineData("abstract class C { internal C() {} }", "abstract class C { internal C() {} public abstract C M(); }")]
    public void CompatibleChange_IsAccepted(string released, string current) =>
        Assert.Empty(ApiSurface.Breaks(Read(released), Read(current)));

    private static SortedSet<string> Read(string type) =>
        ApiSurface.Read(ApiSurface.Compilation.AddSyntaxTrees(CSharpSyntaxTree.ParseText($"public {type}")).Assembly);

    private static string[] Lines(string path) => File.ReadAllLines(Path.Combine(Tree.Root, path));
}
