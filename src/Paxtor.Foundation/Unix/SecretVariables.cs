using Paxtor.Foundation.Text;

namespace Paxtor.Foundation.Unix;

/// <summary>The environment variables that contain a credential. No program that Paxtor starts inherits them.</summary>
internal static class SecretVariables
{
    /// <summary>
    /// Whether a variable is one of the tool's, such as <c>PAXTOR_SECRET</c>, or a setting of an application, such as
    /// <c>Paxtor__Secret</c> or <c>DOTNET_Paxtor:Etcd:Password</c>. The path of a file is no secret.
    /// </summary>
    public static bool Contains(string name)
    {
        if (!name.Contains("PAXTOR", StringComparison.OrdinalIgnoreCase))
            return false;
        string upper = name.ToUpperInvariant().Replace("__", ":", StringComparison.Ordinal);
        return upper is "PAXTOR_SECRET" or "PAXTOR_ETCD_PASSWORD" or "PAXTOR_POSTGRES_PASSWORD"
            || (
                upper.Contains("PAXTOR:", StringComparison.Ordinal)
                && upper
                    .Split(':')
                    .Any(static part =>
                        part.TrimEnd('S').EndsWith("SECRET", StringComparison.Ordinal)
                        || part.EndsWith("PASSWORD", StringComparison.Ordinal)
                    )
            );
    }

    /// <summary>
    /// Also finds a connection string of Paxtor that has a password, such as
    /// <c>Paxtor__PostgreSql__ConnectionString</c>. Without one, a program may inherit it and run <c>paxtor</c> itself.
    /// </summary>
    public static bool Contains(string name, ReadOnlySpan<char> value) =>
        Contains(name)
        || (
            name.Contains("PAXTOR", StringComparison.OrdinalIgnoreCase)
            && name.Contains("POSTGRES", StringComparison.OrdinalIgnoreCase)
            && name.Replace("_", "", StringComparison.Ordinal)
                .EndsWith("CONNECTIONSTRING", StringComparison.OrdinalIgnoreCase)
            && Secrets.PasswordStart().IsMatch(value)
        );

    /// <summary>Removes them from the environment of a program that is about to start.</summary>
    public static void RemoveFrom(IDictionary<string, string?> environment)
    {
        foreach (string name in environment.Keys.Where(name => Contains(name, environment[name])).ToArray())
            environment.Remove(name);
    }
}
