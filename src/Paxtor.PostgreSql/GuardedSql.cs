using System.Text.RegularExpressions;

namespace Paxtor.PostgreSql;

/// <summary>What the text of a guarded command shows, without its comments, strings and quoted names.</summary>
internal readonly partial struct GuardedSql(string text)
{
    private const RegexOptions Options =
        RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture;

    private const string Key = @"[\w.]+ \s* = \s* [@:-]? \w+ (::\w+)?";
    private const string Guard = @"([\w.]+ \s* <= \s* [@:]token | [@:]token \s* >= \s* [\w.]+)";

    /// <summary>The text with those parts blanked out, at the same positions.</summary>
    private readonly string code = NoCode.Replace(text, static m => new string(
        m.Groups["comment"].Success ? ' ' : '_',
        m.Length
    ));

    /// <summary>
    /// Whether the parameter is used. Inside a string or a DO block, Npgsql does not replace <c>@token</c>. PostgreSQL
    /// then reads it as the absolute value of the column, so <c>token &lt;= @token</c> is true for every owner.
    /// </summary>
    public bool UsesToken => Token.IsMatch(code);

    /// <summary>Whether it begins or ends a transaction.</summary>
    public bool ControlsTransaction => TransactionControl.IsMatch(code);

    /// <summary>
    /// Whether it is one UPDATE or DELETE whose condition consists of a key and the comparison with the token. Then a
    /// changed row shows that the token was accepted.
    /// </summary>
    public bool IsByKey => ByKey.IsMatch(code);

    /// <summary>Finds the parts of <c>BEGIN; body; COMMIT</c>, where the first may be empty.</summary>
    /// <returns>Null if the text does not end with a commit.</returns>
    public (Range Begin, Range Body)? FindCommitted() =>
        Committed.Match(code).Groups["body"] is { Success: true } body
            ? (..body.Index, body.Index..(body.Index + body.Length))
            : null;

    [GeneratedRegex(
        """
            ^(?> (\s* (BEGIN | START) \b [^;]* ;)? ) (?<body> [\s\S]+ )
            ; \s* (COMMIT | END) (\s+ (WORK | TRANSACTION))? [\s;]* $
            """,
        Options,
        Timeout.Infinite
    )]
    private static partial Regex Committed { get; }

    [GeneratedRegex(
        """
            (?<comment> --[^\r\n]* | /\* (?> /\* (?<depth>) | \*/ (?<-depth>) | (?!\*/)[\s\S] )* \*/ )
            | \bE' (?> [^'\\]+ | \\[\s\S] | '' )* ' | '[^']*' | "[^"]*"
            | (?<![\w$]) (?<tag> \$ ([^\W\d]\w*)? \$ ) [\s\S]*? (?-i: \k<tag> )
            """,
        Options,
        Timeout.Infinite
    )]
    private static partial Regex NoCode { get; }

    [GeneratedRegex(@"(@ | (?<!:):) token \b", Options, Timeout.Infinite)]
    private static partial Regex Token { get; }

    [GeneratedRegex(
        @"(^|;) \s* (BEGIN | START | COMMIT | END | ROLLBACK | ABORT | PREPARE \s+ TRANSACTION) \b",
        Options,
        Timeout.Infinite
    )]
    private static partial Regex TransactionControl { get; }

    [GeneratedRegex(
        $"""
            ^\s* (UPDATE | DELETE) \s [^;]* \s WHERE \s+
            (({Key} \s+ AND \s+)+ {Guard} | {Guard} \s+ AND \s+ {Key}) (\s+ AND \s+ {Key})*
            (\s+ RETURNING \s [^;]*)? [\s;]* $
            """,
        Options,
        Timeout.Infinite
    )]
    private static partial Regex ByKey { get; }
}
