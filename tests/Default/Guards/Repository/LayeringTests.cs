using System.Text.RegularExpressions;

namespace Repository;

/// <summary>
/// Arrows between projects point one way only: the table of docs/internals/architecture.md.
/// </summary>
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

    /// <summary>The folders of src/Paxtor. Each may use those before it.</summary>
    private static readonly string[] Folders =
    [
        "Errors",
        "Trimming",
        "Loop",
        "WorkerPools",
        "Keys",
        "Serialization",
        "Store",
        "State",
        "Sessions",
        "Queues",
        "Locks",
        "Processes",
        "Names",
        "Singletons",
        "Node",
        "Configuration",
        "Hosting",
    ];

    [Fact]
    public void Folders_UseOnlyThoseBelowThem()
    {
        List<string> wrong = [];
        foreach (string file in Tree.Files("src/Paxtor", "*.cs"))
        {
            string path = Tree.Relative(file);
            int folder = Array.IndexOf(Folders, path.Split('/')[2]);
            if (folder < 0)
            {
                wrong.Add($"{path} is in no folder of the list");
                continue;
            }

            // Singletons and Configuration share the namespace of Hosting, so only the next test can tell them apart.
            foreach (Match used in Using().Matches(File.ReadAllText(file)))
            {
                string name = used.Groups[1].Value;
                if (Array.IndexOf(Folders, name == "Hosting" ? "Singletons" : name) > folder)
                    wrong.Add($"{path} uses {name}");
            }
        }

        Assert.Empty(wrong);
    }

    /// <summary>
    /// The uses of a type of a higher folder that remain, by file. This list may only shrink: move a new type down, or
    /// give the lower folder an interface.
    /// </summary>
    private static readonly string[] UpwardUses =
    [
        "IClusterNames -> INames",
        "IClusterNames -> NameTenure",
        "LockRegistry -> IProcessRegistry",
        "LockRegistry -> ProcessRef",
        "NamedProcessSpec -> NameOptions",
        "NamedProcessSpec -> NameRestart",
        "ProcessDeclarations -> NameOptions",
        "ProcessFactory -> INames",
        "ProcessFactory -> NameTenure",
        "ProcessOptions -> NameOptions",
        "ProcessRuntime -> PaxtorNode",
    ];

    /// <summary>
    /// Finds what no <c>using</c> line shows, since a type need not be in the namespace of its folder.
    /// </summary>
    [Fact]
    public void Types_AreUsedOnlyFromTheirFolderAndAbove()
    {
        var files = Tree.Files("src/Paxtor", "*.cs")
            .Select(static f => new
            {
                Name = Path.GetFileNameWithoutExtension(f),
                Folder = Tree.Relative(f).Split('/')[2],
                Code = NoTypeUse().Replace(File.ReadAllText(f), string.Empty),
            })
            .ToList();
        ILookup<string, int> folderOf = (
            from file in files
            let prefix = Namespace().Matches(file.Code)[^1].Groups[1].Value + "."
            from Match type in TopLevelType().Matches(file.Code)
            select (Name: prefix + type.Groups[1].Value, Folder: Array.IndexOf(Folders, file.Folder))
        ).ToLookup(static t => t.Name, static t => t.Folder, StringComparer.Ordinal);

        string[] found =
        [
            .. from file in files
            from visible in Namespace().Matches(file.Code).Select(static m => m.Groups[1].Value).Append("Paxtor")
            from Match used in Name().Matches(file.Code)
            from name in new[] { used.Groups[1].Value, used.Groups[1].Value + used.Groups[2].Value }
            where folderOf[$"{visible}.{name}"].Any(folder => folder > Array.IndexOf(Folders, file.Folder))
            select $"{file.Name} -> {name}",
        ];

        Assert.Empty(found.Except(UpwardUses));
        Assert.Empty(UpwardUses.Except(found));
    }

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
                            or "Microsoft.Extensions.Caching.Memory"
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

    [GeneratedRegex(@"^using Paxtor\.(\w+);", RegexOptions.Multiline)]
    private static partial Regex Using();

    [GeneratedRegex(@"^(?:using|namespace) ([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex Namespace();

    /// <summary>Comments and texts, and the names of members of enums, of properties and of nullable values.</summary>
    [GeneratedRegex(@"//.*|""(?:[^""\\\n]|\\.)*""|^ +\w+,$|\b\w+(?= \{ get|\?\.)", RegexOptions.Multiline)]
    private static partial Regex NoTypeUse();

    [GeneratedRegex(
        @"^(?:public|internal) (?:[a-z]+ )*(?:class|struct|interface|enum|record|delegate \S+) ([A-Z]\w*)",
        RegexOptions.Multiline
    )]
    private static partial Regex TopLevelType();

    [GeneratedRegex(@"(?<![.\w])(?:Paxtor\.)?([A-Z]\w*)(\.[A-Z]\w*)?")]
    private static partial Regex Name();

    [GeneratedRegex(@"<PackageReference Include=""([^""]+)""")]
    private static partial Regex Package();
}
