using System.Reflection;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.CodeAnalysis;

namespace Docs;

/// <summary>The XML comments of public types, which users read in their editor and in the API reference.</summary>
public sealed partial class ApiCommentTests
{
    private const string MainTypes = """
        PaxtorNode PaxtorOptions ILocks LockHandle LockOptions LockKey FencedFile SingletonTenure Schedule
        ClusterSingletonOptions IScheduledJobs INames NameOptions IProcesses ProcessContext ProcessContractAttribute
        DurableState`1 IReminderHandler IPaxtorTopic`1 SupervisorSpec IIncomingCallFilter WorkerPool PoolOptions
        Testing.TestCluster Testing.SimulatedCluster
        """;

    private static readonly ILookup<string, XElement> Comments = (
        from file in CSharpExamples.Assemblies
        where Path.GetFileName(file).Split('.') is ["Paxtor", not "Generators", ..]
        let visible = VisibleNames(Assembly.LoadFrom(file))
        where visible.Count > 0
        from member in XDocument.Load(Path.ChangeExtension(file, ".xml")).Descendants("member")
        let id = member.Attribute("name")!.Value
        where visible.Contains(id[2..].Split('(')[0].Split("``")[0])
        select (id, member)
    ).ToLookup(static c => c.id, static c => c.member);

    public static TheoryData<string> MembersWithCode =>
        [.. Comments.Where(static c => c.Descendants("code").Any()).Select(static c => c.Key)];

    [Fact]
    public void MainTypes_HaveAnExample() =>
        Assert.All(MainTypes.Split(), static type =>
            Assert.NotEmpty(Comments[$"T:Paxtor.{type}"].Elements("example").Elements("code"))
        );

    [Theory]
    [Trait("Run", "Full")]
    [MemberData(nameof(MembersWithCode))]
    public async Task Code_Compiles(string id)
    {
        string text = string.Concat(
            Comments[id].Descendants("code").Select(static c => $"```csharp\n{c.Value}\n```\n")
        );
        List<Diagnostic> problems = await CSharpExamples.ProblemsAsync(new Page("example", text));
        Assert.True(problems.Count == 0, string.Join('\n', problems));
    }

    [Fact]
    public void Comments_UseTheTermsOfTheManual() =>
        Assert.Equal(
            "",
            string.Join(
                '\n',
                from comment in Comments
                from Match term in OtherTerm().Matches(string.Concat(comment.Select(static c => c.Value)))
                select $"{comment.Key}: {term.Value}"
            )
        );

    private static HashSet<string> VisibleNames(Assembly assembly) =>
        [
            .. from type in assembly.GetExportedTypes()
            from member in type.GetMembers().Select(static m => $".{m.Name.Replace('.', '#')}").Append("")
            select type.FullName!.Replace('+', '.') + member,
        ];

    [GeneratedRegex(
        @"\b(named\s+process|(permanent|temporary)\s+(name|process)|time-out|back-off)",
        RegexOptions.IgnoreCase
    )]
    private static partial Regex OtherTerm();
}
