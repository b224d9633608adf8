using System.Text.RegularExpressions;
using Docs;

namespace Repository;

/// <summary>Projects, and their folders, use each other in one direction: see docs/internals/architecture.md.</summary>
public sealed partial class LayeringTests
{
    private static readonly Dictionary<string, string[]> Allowed = new(StringComparer.Ordinal)
    {
        ["Paxtor.Foundation"] = [],
        ["Paxtor.Raft"] = [],
        ["Paxtor.Coordination"] = ["Paxtor.Foundation"],
        ["Paxtor.Transport"] = ["Paxtor.Foundation"],
        ["Paxtor.Quorum"] = ["Paxtor.Coordination", "Paxtor.Foundation", "Paxtor.Raft", "Paxtor.Transport"],
        ["Paxtor.Generators"] = [],
        ["Paxtor.Generators.CodeFixes"] = [],
        ["Paxtor.Generators.Loop"] = [],
        ["Paxtor.Generators.Protobuf"] = [],
        ["Paxtor"] =
        [
            "Paxtor.Coordination",
            "Paxtor.Foundation",
            "Paxtor.Generators",
            "Paxtor.Generators.CodeFixes",
            "Paxtor.Quorum",
            "Paxtor.Transport",
        ],
        ["Paxtor.FSharp"] = ["Paxtor", "Paxtor.Pool"],
        ["Paxtor.DistributedLock"] = ["Paxtor"],
        ["Paxtor.EntityFrameworkCore"] = ["Paxtor", "Paxtor.JobQueues"],
        ["Paxtor.Etcd"] = ["Paxtor", "Paxtor.Coordination", "Paxtor.Foundation"],
        ["Paxtor.PostgreSql"] = ["Paxtor"],
        ["Paxtor.JobQueues"] = ["Paxtor"],
        ["Paxtor.AspNetCore"] = ["Paxtor", "Paxtor.JobQueues"],
        ["Paxtor.Aspire.Hosting"] = ["Paxtor.AspNetCore"],
        ["Paxtor.Testing"] = ["Paxtor"],
        ["Paxtor.Worker"] = [],
        ["Paxtor.Pool"] = ["Paxtor", "Paxtor.Worker"],
        ["Paxtor.Cli"] = ["Paxtor", "Paxtor.AspNetCore", "Paxtor.Etcd", "Paxtor.Pool", "Paxtor.PostgreSql"],
    };

    [Fact]
    public void Projects_ReferOnlyToWhatStandsBelowThem()
    {
        List<string> wrong = [];
        foreach (string project in Tree.Files("src", "*.?sproj"))
        {
            string name = Path.GetFileNameWithoutExtension(project);
            if (!Allowed.TryGetValue(name, out string[]? allowed))
            {
                wrong.Add($"{name} is not in the table");
                continue;
            }

            foreach (Match reference in Reference().Matches(File.ReadAllText(project)))
            {
                if (!allowed.Contains(reference.Groups[1].Value))
                    wrong.Add($"{name} -> {reference.Groups[1].Value}");
            }
        }

        Assert.Empty(wrong);
    }

    [Theory]
    [InlineData("Paxtor")]
    [InlineData("Paxtor.Quorum")]
    [InlineData("Paxtor.Pool")]
    [InlineData("Paxtor.Cli")]
    public void Folders_UseOnlyThoseBeforeThemOnTheArchitecturePage(string project)
    {
        string[] order = FoldersOnThePage(project);
        FolderUses uses = new(project, SourcesOf(project), CSharpExamples.References);
        Assert.Equal(order.Order(), uses.Folders.Order());

        Assert.Empty(uses.Upward(order).Select(static use => $"{use.File} -> {use.Type}"));
    }

    [Theory]
    [InlineData("class Low { High? field; }", "High")]
    [InlineData("class Low { int Size => High.Size; }", "High")]
    [InlineData("class Low { int Twice => 1.Double(); }", "High")]
    [InlineData("[Mark] class Low;", "MarkAttribute")]
    [InlineData("partial class Split;", "Split")]
    [InlineData("class Low { int High => 1; int Other => High; } // High", null)]
    public void UseOfAHigherFolder_IsFound_WithoutAUsingLine(string low, string? expected)
    {
        Dictionary<string, string> sources = new(StringComparer.Ordinal)
        {
            ["Lower/Low.cs"] = low,
            ["Upper/High.cs"] = """
                static class High { public const int Size = 1; public static int Double(this int n) => 2 * n; }
                class MarkAttribute : Attribute;
                partial class Split;
                """,
        };
        FolderUses uses = new("Sample", sources, CSharpExamples.References);
        Assert.Equal(expected, uses.Upward(["Lower", "Upper"]).SingleOrDefault()?.Type);
    }

    /// <summary>The first column of the table under the project's heading.</summary>
    private static string[] FoldersOnThePage(string project)
    {
        string page = Tree.Read("docs/internals/architecture.md");
        string section = page.Split("\n#").Single(text => text.StartsWith($"## {project}\n", StringComparison.Ordinal));
        return [.. FolderRow().Matches(section).Select(static row => row.Groups[1].Value)];
    }

    private static Dictionary<string, string> SourcesOf(string project) =>
        Tree.Files($"src/{project}", "*.cs")
            .ToDictionary(file => Tree.Relative(file)[$"src/{project}/".Length..], File.ReadAllText);

    /// <summary>
    /// Not called abstractions, and yet what every host has: options, their binding, and the registration of health
    /// checks have no smaller package.
    /// </summary>
    private static readonly string[] Extensions =
    [
        "Microsoft.Extensions.Configuration.Binder",
        "Microsoft.Extensions.Diagnostics.HealthChecks",
        "Microsoft.Extensions.Options",
        // Reads cron expressions. It has no dependencies.
        "Cronos",
        // Has the time zones that a machine lacks. It has no dependencies.
        "NodaTime",
    ];

    /// <summary>
    /// A worker has no host of its own: its jobs' services come from a container that the pool brings.
    /// </summary>
    private static readonly string[] PoolExtensions = ["Microsoft.Extensions.DependencyInjection"];

    [Fact]
    public void Libraries_NeedOnlyTheRuntimeAndExtensionAbstractions()
    {
        List<string> wrong = [];
        foreach (
            string project in Tree.Files("src", "*.?sproj")
                .Where(static p =>
                    !p.Contains("Paxtor.Cli", StringComparison.Ordinal)
                    && !p.Contains("Paxtor.Generators", StringComparison.Ordinal)
                )
        )
        {
            foreach (Match package in Package().Matches(File.ReadAllText(project)))
            {
                string name = package.Groups[1].Value;
                bool isAbstraction =
                    name.StartsWith("Microsoft.Extensions.", StringComparison.Ordinal)
                    && name.EndsWith("Abstractions", StringComparison.Ordinal);
                if (
                    !isAbstraction
                    && name
                        is not (
                            "Aspire.Hosting"
                            or "DistributedLock.Core"
                            or "FSharp.Core"
                            or "Microsoft.EntityFrameworkCore.Relational"
                            or "Nerdbank.MessagePack"
                            or "Npgsql"
                        )
                    && !(Path.GetFileNameWithoutExtension(project) == "Paxtor" && Extensions.Contains(name))
                    && !(Path.GetFileNameWithoutExtension(project) == "Paxtor.Pool" && PoolExtensions.Contains(name))
                )
                    wrong.Add($"{Tree.Relative(project)} -> {name}");
            }
        }

        Assert.Empty(wrong);
    }

    [GeneratedRegex(@"<ProjectReference Include=""[^""]*/([^/""]+)\.[cf]sproj""")]
    private static partial Regex Reference();

    [GeneratedRegex(@"^\| `([\w.]+)` \|", RegexOptions.Multiline)]
    private static partial Regex FolderRow();

    [GeneratedRegex(@"<PackageReference Include=""([^""]+)""")]
    private static partial Regex Package();
}
