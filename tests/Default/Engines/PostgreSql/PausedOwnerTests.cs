using System.Globalization;
using Npgsql;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests;

/// <summary>
/// Real processes own a lock and count in the database under it. This one passes their reads and writes on, with their
/// tokens.
/// </summary>
[Collection(nameof(PostgreSqlServer))]
[Trait("Run", "Full")]
public sealed class PausedOwnerTests(PostgreSqlServer server) : IAsyncLifetime
{
    private readonly NpgsqlDataSource source = NpgsqlDataSource.Create(server.ConnectionString);
    private readonly TempFolder data = new();
    private readonly string[] voters = [.. OwnPorts.Take(2).Select(static (port, i) => $"n{i}@127.0.0.1:{port}")];
    private readonly List<ChildProcess> owners = [];

    public async ValueTask InitializeAsync()
    {
        await server.ExecuteAsync("CREATE TABLE counter (value bigint)");
        await server.ExecuteAsync("INSERT INTO counter VALUES (0)");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ChildProcess owner in owners)
            await owner.DisposeAsync();
        await server.ExecuteAsync("DROP TABLE counter");
        await source.DisposeAsync();
        data.Dispose();
    }

    [Fact]
    public async Task OwnerPausedBeyondItsSession_WritesAfterTheNextOne_AndIsRefused()
    {
        Task<PaxtorNode> other = StartVoterAsync(1);
        await using PaxtorNode node = await StartVoterAsync(0);
        await using PaxtorNode _ = await other;
        ChildProcess first = Start("first");
        string read = await LineAsync(first, "READ");
        string value = await AnswerAsync(read);
        Signals.Send(first.Id, Signals.SIGSTOP);
        await first.Input.WriteLineAsync(value);

        ChildProcess next = Start("next");
        await next.Input.WriteLineAsync(await AnswerAsync(await LineAsync(next, "READ")));
        Assert.Equal("OK", await AnswerAsync(await LineAsync(next, "WRITE")));

        Signals.Send(first.Id, Signals.SIGCONT);
        string late = await LineAsync(first, "WRITE");
        Assert.Equal(read.Split(' ')[1], late.Split(' ')[1]);
        Assert.Equal("REFUSED", await AnswerAsync(late));
        Assert.Equal(1L, await server.ExecuteAsync("SELECT value FROM counter"));
    }

    /// <summary>Does what an owner asks for, in a guarded transaction: READ token, or WRITE token value.</summary>
    private async Task<string> AnswerAsync(string line)
    {
        long[] numbers = [.. line.Split(' ').Skip(1).Select(static n => long.Parse(n, CultureInfo.InvariantCulture))];
        await using NpgsqlConnection connection = await source.OpenConnectionAsync();
        await using NpgsqlTransaction transaction = await connection.BeginTransactionAsync();
        try
        {
            await transaction.GuardAsync(new LockFence("counter", numbers[0]));
        }
        catch (StaleTokenException)
        {
            return "REFUSED";
        }

        await using NpgsqlCommand command = new(
            numbers.Length == 1 ? "SELECT value FROM counter" : $"UPDATE counter SET value = {numbers[1]}",
            connection
        );
        string answer = await command.ExecuteScalarAsync() is long value ? $"VALUE {value}" : "OK";
        await transaction.CommitAsync();
        return answer;
    }

    private Task<PaxtorNode> StartVoterAsync(int number) =>
        PaxtorNode.StartAsync(
            new PaxtorOptions
            {
                Name = $"n{number}@127.0.0.1",
                Quorum = { voters[0], voters[1] },
                DataDirectory = data[$"{number}"],
            }.Patient()
        );

    private ChildProcess Start(string name)
    {
        ChildProcess owner = ChildProcess.Start(
            "TestWorker",
            "lock",
            $"{name}@127.0.0.1",
            string.Join(',', voters),
            "counter",
            "3"
        );
        owners.Add(owner);
        return owner;
    }

    /// <summary>
    /// Returns the next line that begins with a word. Others tell when the owner gets and loses the lock.
    /// </summary>
    private static async Task<string> LineAsync(ChildProcess owner, string word)
    {
        while (true)
        {
            string line = await owner.LineAsync();
            if (line.StartsWith(word, StringComparison.Ordinal))
                return line;
        }
    }
}
