using Npgsql;

namespace Paxtor.PostgreSql;

/// <summary>
/// The password and the TLS callback of the application's data source, which Npgsql reveals in the clone of a
/// connection. Thread-safe.
/// </summary>
internal sealed class ApplicationLogin(NpgsqlDataSource source, TimeProvider time)
{
    private const string NeverOpened = "Host=paxtor.invalid;Pooling=false";

    // Npgsql keeps a data source for each cloned password for ever, and a provider may sign a new token at each call.
    private const int PromptChanges = 100;
    private static readonly TimeSpan LaterInterval = TimeSpan.FromMinutes(1);

    private volatile Password last = new(null, 0, 0);

    public NpgsqlDataSource Source => source;

    public void CopyTlsCallback(NpgsqlConnection connection)
    {
        using NpgsqlConnection clone = Clone($"{NeverOpened};Password=none");
        connection.SslClientAuthenticationOptionsCallback = clone.SslClientAuthenticationOptionsCallback;
    }

    /// <summary>Returns null if there is none. Npgsql then looks in PGPASSWORD and libpq's file.</summary>
    public string ReadPassword()
    {
        if (last.Changes >= PromptChanges && time.GetElapsedTime(last.At) < LaterInterval)
            return last.Text!;
        using NpgsqlConnection clone = Clone(NeverOpened);
        string? text = new NpgsqlConnectionStringBuilder(clone.ConnectionString).Password;
        if (text != last.Text)
            last = new Password(text, last.Changes + 1, time.GetTimestamp());
        return text!;
    }

    private NpgsqlConnection Clone(string text)
    {
        using NpgsqlConnection original = source.CreateConnection();
        try
        {
            return original.CloneWith(text);
        }
        // The password provider may have only an asynchronous form.
        catch (NpgsqlException)
        {
#pragma warning disable VSTHRD002 // The caller's thread exists to block.
            return original.CloneWithAsync(text).AsTask().GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        }
    }

    private sealed record Password(string? Text, int Changes, long At);
}
