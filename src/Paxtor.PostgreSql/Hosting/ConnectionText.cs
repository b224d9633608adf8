using System.Data.Common;
using System.Globalization;
using System.Text.RegularExpressions;
using Npgsql;
using Paxtor.Foundation.Text;
using Paxtor.Hosting;

namespace Paxtor.PostgreSql;

/// <summary>Reads and checks a connection string of Npgsql, or a <c>postgres://</c> URL.</summary>
/// <remarks>
/// Errors are logged, and a wrong separator or a missing quote can put the password into any keyword or value. So they
/// show no value, and have no inner exception: Npgsql's repeat what they could not read.
/// </remarks>
internal static partial class ConnectionText
{
    public const int MaxLength = 16 * 1024;

    public const string Example = "'Host=db.example;Database=shop;Username=shop;Password=…'";

    private static readonly string[] CommonKeywords =
    [
        "Host",
        "Port",
        "Database",
        "Username",
        "Password",
        "SSL Mode",
        "Root Certificate",
        "Timeout",
        "Target Session Attributes",
    ];

    /// <summary>Keywords of other databases and drivers, which are surely no part of a password.</summary>
    private static readonly string[] ForeignKeywords =
    [
        "Connect Timeout",
        "Connection Timeout",
        "Data Source",
        "dbname",
        "Encrypt",
        "Initial Catalog",
        "Integrated Security",
        "MultipleActiveResultSets",
        "Multiplexing",
        "Trusted_Connection",
        "User",
    ];

    /// <summary>
    /// Whether a text is meant for PostgreSQL. <c>Server=</c> does not count: SQL Server and MySQL have it too.
    /// </summary>
    public static bool IsOfPostgreSql(string? text) =>
        TypedText.Unpad(text) is { } clean && (ConnectionUrl.IsUrl(clean) || HostKeyword().IsMatch(clean));

    /// <summary>Whether a text is the name of a connection string rather than one itself.</summary>
    public static bool IsName(string text) => Name().IsMatch(text);

    /// <param name="text">The text, with the padding that an environment file has left.</param>
    /// <param name="setting">Begins the sentence of an error.</param>
    /// <exception cref="PaxtorConfigurationException">The text is wrong.</exception>
    public static NpgsqlConnectionStringBuilder Read(string? text, string setting)
    {
        if (text?.Length > MaxLength)
            throw new PaxtorConfigurationException(
                $"{setting} has {text.Length} characters; the limit is {MaxLength}."
            );
        string clean = TypedText.Unpad(text)
            ?? throw new PaxtorConfigurationException($"{setting} is empty. Write it like {Example}.");
        NpgsqlConnectionStringBuilder keywords = [];
        string previous = "";
        foreach (
            (string keyword, string value) in ConnectionUrl.IsUrl(clean)
                ? ConnectionUrl.Split(clean, setting)
                : Split(clean, setting)
        )
        {
            if (!keywords.ContainsKey(keyword))
                throw new PaxtorConfigurationException($"{setting} {DescribeUnknown(keyword, previous)}");
            Set(keywords, keyword, value, setting);
            previous = keyword;
        }

        CheckHosts(keywords.Host, setting);
        if (keywords.Port > ushort.MaxValue)
            throw new PaxtorConfigurationException($"{setting} has an invalid Port: expected 1 to {ushort.MaxValue}.");
        return keywords;
    }

    /// <summary>Splits an item of <c>Host</c>. A Unix socket has a directory as its host.</summary>
    public static (string Host, string? Port) SplitHost(string item) =>
        !IsSocket(item) && HostAndPort().Match(item) is { Success: true } match
            ? (match.Groups["host"].Value, match.Groups["port"] is { Success: true } port ? port.Value : null)
            : (item, null);

    public static bool IsSocket(string host) => host.StartsWith('@') || Path.IsPathRooted(host);

    private static List<(string Keyword, string Value)> Split(string text, string setting)
    {
        DbConnectionStringBuilder pairs = [];
        try
        {
            pairs.ConnectionString = text;
        }
        catch (ArgumentException)
        {
            throw new PaxtorConfigurationException(
                $"{setting} is not a connection string of PostgreSQL. Write it like {Example} or as a postgres:// "
                    + "URL, and quote a value that contains ';'."
            );
        }

        return [.. pairs.Keys.Cast<string>().Select(keyword => (keyword, (string)pairs[keyword]))];
    }

    private static void Set(NpgsqlConnectionStringBuilder keywords, string keyword, string value, string setting)
    {
        // The log would show such a host or user, with the password that follows.
        if (!IsSecret(keyword) && keyword is not "options" && FurtherKeyword().IsMatch(value))
            throw new PaxtorConfigurationException(
                $"{setting} has further keywords inside the value of '{keyword}'. Separate them with ';', as in "
                    + $"{Example}."
            );
        if (!IsSecret(keyword) && keyword is not "host" && value.Contains("://", StringComparison.Ordinal))
            throw new PaxtorConfigurationException(
                $"{setting} has a URL as the value of '{keyword}'. A postgres:// URL replaces the whole string."
            );
        if (value.Contains('\0', StringComparison.Ordinal))
            throw new PaxtorConfigurationException(
                $"{setting} has a control character in the value of '{keyword}'. Remove it."
            );
        try
        {
            keywords[keyword] = value;
        }
        catch (ArgumentException)
        {
            string expected = keywords[keyword] switch
            {
                bool => "true or false",
                int => "a whole number in the range that Npgsql allows",
                Enum member => $"one of {string.Join(", ", Enum.GetNames(member.GetType()))}",
                _ => "one that Npgsql's documentation lists",
            };
            throw new PaxtorConfigurationException(
                $"{setting} has an invalid value for '{keyword}': expected {expected}."
            );
        }
    }

    private static string DescribeUnknown(string keyword, string previous)
    {
        if (Array.Find(ForeignKeywords, k => k.Equals(keyword, StringComparison.OrdinalIgnoreCase)) is { } foreign)
            return $"has the keyword '{foreign}', which Npgsql does not know. Write it like {Example}.";
        string? meant = SettingNames.Nearest(keyword, CommonKeywords);
        string suggestion = meant is null ? "" : $" Did you mean '{meant}'?";
        if (IsSecret(previous))
            return $"has an unknown keyword after the password.{suggestion} Quote a password that contains ';'.";
        return Word().IsMatch(keyword)
            ? $"has the unknown keyword '{keyword}'.{(meant is null ? $" Write it like {Example}." : suggestion)}"
            : $"is not a connection string of PostgreSQL. Write it like {Example} or as a postgres:// URL.";
    }

    private static void CheckHosts(string? hosts, string setting)
    {
        if (string.IsNullOrWhiteSpace(hosts))
            throw new PaxtorConfigurationException($"{setting} has no Host. Write it like {Example}.");
        foreach (string item in hosts.Split(',', StringSplitOptions.TrimEntries))
        {
            (string host, string? port) = SplitHost(item);
            bool isHost = IsSocket(host) || (Host().IsMatch(host) && !host.All(char.IsAsciiDigit));
            if (!isHost || (port is not null && !IsPort(port)))
                throw new PaxtorConfigurationException(
                    $"{setting} has an invalid Host: expected a name or address, optionally with ':PORT', several "
                        + "of them separated by commas, or the directory of a Unix socket."
                );
        }
    }

    private static bool IsPort(string text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) && port > 0;

    /// <summary>Keywords are in lower case here.</summary>
    private static bool IsSecret(string keyword) =>
        keyword is "pwd" or "psw" || keyword.EndsWith("password", StringComparison.Ordinal);

    [GeneratedRegex(
        @"(^|;)(?>\s*)host(?>\s*)=",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        Timeout.Infinite
    )]
    private static partial Regex HostKeyword();

    [GeneratedRegex(@"^[\w.-]{1,128}\z", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Name();

    [GeneratedRegex(@"^[a-z_ ]{1,40}\z", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Word();

    [GeneratedRegex(@"[\s,&;:]\w{1,64}(?>\s*)=", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex FurtherKeyword();

    [GeneratedRegex(
        @"^(\[(?<host>[^\]]+)\]|(?<host>[^:]+))(:(?<port>[^:]*))?\z",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex HostAndPort();

    /// <summary>A name, or an IPv6 address with an optional zone.</summary>
    [GeneratedRegex(
        @"^([\w.-]{1,255}|[0-9a-fA-F:.]{2,45}(%\w{1,32})?)\z",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex Host();
}
