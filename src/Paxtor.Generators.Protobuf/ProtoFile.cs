using System.Text.RegularExpressions;

namespace Paxtor.Generators.Protobuf;

/// <summary>Parses the subset of proto3 that Paxtor uses: one declaration per line, and no nested types.</summary>
internal sealed class ProtoFile
{
    private static readonly Regex Line = new(
        """
        ^\s* ( (?<keyword>package|message|enum|oneof) \s (?<name>[\w.]+) (;|\s\{)
             | ((?<label>optional|repeated) \s)? ((?<type>[\w.]+) \s)? (?<name>\w+) \s=\s (?<number>\d+)
               (?<unpacked>\s\[packed\s=\sfalse\])? ;
             | (?<keyword>\})
             | (syntax|import|reserved) \s [^;]+ ;
             )?
        \s* (//\s? (C\#:\s (?<csharp>[\w.]+) (,\s (?<kinds>\w+))? | (?<comment>(Kind\s (?<kind>\d+) \.)? .*?)))? \s*$
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture,
        TimeSpan.FromMinutes(1)
    );

    /// <exception cref="FormatException">A line is outside the subset.</exception>
    public ProtoFile(string text)
    {
        List<Match> comments = [];
        Declaration? type = null;
        bool isInOneOf = false;
        foreach (string line in text.Split('\n'))
        {
            Match match = Line.Match(line);
            Declaration declared = new(match, comments, isInOneOf);
            if (line.TrimStart().StartsWith("//", StringComparison.Ordinal))
                comments.Add(match);
            else
                comments = [];

            if (declared.Keyword == "package")
                (Namespace, FrameKinds) = (declared.CSharp, match.Groups["kinds"].Value);
            else if (declared.Keyword is "message" or "enum" && type is null)
                Types.Add(type = declared);
            else if (declared.Keyword == "oneof")
                isInOneOf = true;
            else if (declared.Keyword == "}")
                (type, isInOneOf) = (isInOneOf ? type : null, false);
            else if (declared.Number.Length > 0 && type is not null)
                type.Members.Add(declared);
            else if (!match.Success || declared.Name.Length > 0)
                throw new FormatException($"'{line.Trim()}' is not supported. See 'Messages' in CONTRIBUTING.md.");
        }
    }

    public string Namespace { get; } = "";

    /// <summary>The name of the enum of the frames' first bytes. Empty if the file has no frames.</summary>
    public string FrameKinds { get; } = "";

    public List<Declaration> Types { get; } = [];
}

/// <summary>A message, an enum, or a member of one. A part that it lacks is empty.</summary>
internal sealed class Declaration(Match line, List<Match> comments, bool isInOneOf)
{
    public string Keyword => line.Groups["keyword"].Value;

    public string Name => line.Groups["name"].Value;

    public string Type => line.Groups["type"].Value;

    public string Number => line.Groups["number"].Value;

    /// <summary>The name in a trailing comment <c>// C#: Name</c>.</summary>
    public string CSharp => line.Groups["csharp"].Value;

    /// <summary>The first byte of a frame, whose comment begins <c>// Kind 1.</c></summary>
    public string FrameKind => comments.FirstOrDefault()?.Groups["kind"].Value ?? "";

    public bool IsOptional => isInOneOf || line.Groups["label"].Value == "optional";

    public bool IsRepeated => line.Groups["label"].Value == "repeated";

    public bool IsUnpacked => line.Groups["unpacked"].Success;

    public string Comment => string.Join(" ", comments.Append(line).Select(static c => c.Groups["comment"].Value));

    public List<Declaration> Members { get; } = [];
}
