using System.Text.RegularExpressions;

namespace Repository;

/// <summary>A name stands for one concept, also across namespaces and projects.</summary>
public sealed partial class TypeNameTests
{
    /// <summary>Two public types may share a name, since released ones cannot be renamed.</summary>
    [Fact]
    public void InternalTypes_ShareTheirNameWithNoOtherType() =>
        Assert.Empty(
            from file in Tree.Files("src", "*.cs")
            let code = File.ReadAllText(file)
            let owner = (Project: Tree.Relative(file).Split('/')[1], Namespace: Namespace().Match(code).Value)
            from Match type in TopLevelType().Matches(code)
            group (Owner: owner, Access: type.Groups["access"].Value) by type.Groups["name"].Value into namesakes
            where namesakes.Distinct().Count() > 1 && namesakes.Any(static type => type.Access == "internal")
            select namesakes.Key
        );

    [GeneratedRegex(@"^namespace [\w.]+;", RegexOptions.Multiline)]
    private static partial Regex Namespace();

    [GeneratedRegex(
        @"^(?<access>public|internal) (?:[a-z]+ )*(?:class|struct|interface|enum|record) (?<name>[A-Z]\w*)",
        RegexOptions.Multiline
    )]
    private static partial Regex TopLevelType();
}
