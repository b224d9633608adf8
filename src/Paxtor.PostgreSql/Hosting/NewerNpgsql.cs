using System.Diagnostics;
using System.Reflection;
using Npgsql;

namespace Paxtor.PostgreSql;

/// <summary>Bridges what differs between Npgsql 8 and the application's version.</summary>
internal static class NewerNpgsql
{
    public const string Gss = "GSS Encryption Mode";

    /// <summary>Npgsql 11 has neither this keyword nor its property.</summary>
    public const string Multiplexing = "Multiplexing";

    private static readonly MethodInfo? Tracing = typeof(NpgsqlSlimDataSourceBuilder).GetMethod("ConfigureTracing");

    public static bool HasKeyword(string keyword) =>
        keyword.Replace(" ", "", StringComparison.Ordinal) is "gssencryptionmode" or "sslnegotiation" or "requireauth";

    /// <summary>Whether a newer keyword allows what a version without it does.</summary>
    public static bool IsOptional(string keyword, string value) =>
        HasKeyword(keyword) && value.ToUpperInvariant() is "DISABLE" or "PREFER" or "POSTGRES";

    /// <summary>Whether it is a keyword of multiplexing, which Paxtor's own connections never use.</summary>
    public static bool IsOfMultiplexing(string keyword) =>
        keyword.Replace(" ", "", StringComparison.Ordinal) is "multiplexing" or "writecoalescingbufferthresholdbytes";

    public static bool Multiplexes(NpgsqlConnectionStringBuilder keywords) =>
        keywords.TryGetValue(Multiplexing, out object? value) && value is true;

    public static bool NegotiatesDirectly(NpgsqlConnectionStringBuilder keywords) =>
        keywords.TryGetValue("SSL Negotiation", out object? value) && value.ToString() == "Direct";

    /// <remarks>The names are literals, so that trimming keeps these members.</remarks>
    public static void DisableTracing(NpgsqlSlimDataSourceBuilder builder)
    {
        Action<object> disable = static tracing =>
        {
            Type type = Type.GetType("Npgsql.NpgsqlTracingOptionsBuilder, Npgsql")!;
            type.GetMethod("ConfigureCommandFilter")?.Invoke(tracing, [static (NpgsqlCommand _) => false]);
            type.GetMethod("EnablePhysicalOpenTracing")?.Invoke(tracing, [false]);
        };
        Tracing?.Invoke(builder, [disable]);
    }

    /// <summary>Npgsql 8 has no filter, but samplers drop the spans below one that is not recorded.</summary>
    public static Activity? SuppressTracing() => Tracing is null ? new Activity("Paxtor").Start() : null;
}
