using System.Data.Common;

namespace Paxtor.EntityFrameworkCore;

/// <summary>The settings of any provider's connection string, by names in lower case and without spaces.</summary>
internal sealed class ConnectionSettings
{
    private static readonly string[] PasswordNames = ["password", "pwd", "psw"];
    private static readonly string[] UserNames = ["username", "userid", "user", "uid"];

    private readonly SortedDictionary<string, string> values = new(StringComparer.Ordinal);

    public ConnectionSettings(string? connectionString)
    {
        try
        {
            DbConnectionStringBuilder parsed = new() { ConnectionString = connectionString };
            foreach (string name in parsed.Keys)
                values[name.Replace(" ", "", StringComparison.Ordinal)] = (string)parsed[name];
        }
        catch (ArgumentException)
        {
            // The provider has a syntax of its own, which must not fail the application's save.
            values[""] = connectionString!;
        }
    }

    public bool HasPassword => PasswordNames.Any(values.ContainsKey);

    public string? User => UserNames.Select(Find).FirstOrDefault(static user => user is not null);

    public string? Find(string name) => values.GetValueOrDefault(name);

    public string WithoutPassword() =>
        string.Join(';', values.Where(static setting => !PasswordNames.Contains(setting.Key)));
}
