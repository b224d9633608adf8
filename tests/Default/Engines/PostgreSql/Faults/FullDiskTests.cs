using System.Security.Cryptography;
using Paxtor.Coordination;
using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Faults;

/// <summary>Tests a server whose disk is full: a small tmpfs in the mount namespace of a child process.</summary>
[Trait("Run", "Full")]
public sealed class FullDiskTests : IAsyncLifetime
{
    private readonly TempFolder mountPoint = new();
    private ChildProcess? mounter;

    /// <summary>The disk, as processes outside of the namespace reach it.</summary>
    private string Disk => $"/proc/{mounter!.Id}/root{mountPoint.Path}";

    private string Ballast => Path.Combine(Disk, "ballast");

    public async ValueTask InitializeAsync()
    {
        if (!Namespaces.AreAllowed)
            return;

        // It becomes the server's user, who may then enter its root.
        mounter = ChildProcess.Start(
            "unshare",
            "--mount",
            "sh",
            "-ec",
            """
            mount -t tmpfs -o size=64m,uid=65534,gid=65534 tmpfs "$0"
            exec setpriv --reuid=65534 --regid=65534 --clear-groups sh -ec 'mkdir "$0/data"; echo mounted; read -r _' "$0"
            """,
            mountPoint.Path
        );
        Assert.Equal("mounted", await mounter.LineAsync());
    }

    public async ValueTask DisposeAsync()
    {
        if (mounter is not null)
            await mounter.DisposeAsync();
        mountPoint.Dispose();
    }

    [Fact]
    public async Task TablesCannotGrow_WritesAreRefusedByName_LocksAreKept_AndAllResumes()
    {
        Assert.SkipWhen(mounter is null, "A mount namespace needs root.");
        using PostgreSqlServer server = new();
        await server.ExecuteAsync($"CREATE TABLESPACE small LOCATION '{Disk}/data'");
        string database = EngineServer.At(server.Port, await server.CreateDatabaseAsync("TABLESPACE small"));
        await using Workload load = new();
        // Each write must fail with the server's error, and not with a timeout.
        await load.StartAsync([database, database], static o => o.Patient());
        PaxtorNode node = load.Nodes[0];
        Fill();

        // Npgsql closes the connection after each refusal, which must not make the next outcome unknown.
        for (int i = 0; i < 5; i++)
        {
            var refused = await Assert.ThrowsAsync<QuorumUnavailableException>(() => PutAsync(node));
            Assert.IsType<NoQuorumException>(refused.InnerException);
            Assert.Contains("No space left", refused.Message, StringComparison.Ordinal);
        }

        // Small writes may still find room, which clears the problem.
        await Wait.UntilAsync(async () =>
        {
            await Assert.ThrowsAsync<QuorumUnavailableException>(() => PutAsync(node));
            return node.Status.Problem?.Contains("No space left", StringComparison.Ordinal) == true;
        });

        File.Delete(Ballast);
        await load.CheckAsync();
        await PutAsync(node);
        await Wait.UntilAsync(() => node.Status.Problem is null);
        Assert.All(load.Kept, static held => Assert.True(held.IsHeld));
    }

    /// <summary>PostgreSQL crashes then, and does not recover until there is room.</summary>
    [Fact]
    [Trait("Run", "Long")]
    public async Task LogCannotGrow_NothingAcknowledgedIsLost_AndAllResumes()
    {
        Assert.SkipWhen(mounter is null, "A mount namespace needs root.");
        using PostgreSqlServer server = new();
        server.Stop();
        string log = Path.Combine(server.DataDirectory, "pg_wal");
        Assert.Equal(0, (await ChildProcess.RunAsync("mv", log, $"{Disk}/data")).Code);
        Directory.CreateSymbolicLink(log, $"{Disk}/data/pg_wal");
        server.Start();
        await using Workload load = new();
        await load.StartAsync([server.ConnectionString, server.ConnectionString]);
        Fill();

        await Assert.ThrowsAsync<QuorumUnavailableException>(async () =>
        {
            for (int i = 0; i < 200; i++)
                await PutAsync(load.Nodes[0]);
        });
        await load.UntilOutageAsync();
        File.Delete(Ballast);
        server.Kill();
        server.Start();
        await load.CheckAsync();
    }

    /// <summary>Writes more than the free space within the tables.</summary>
    private static Task<TransactionResult> PutAsync(PaxtorNode node) =>
        node.OnStoreAsync(static store =>
            store.CommitAsync(
                Transaction.Of(Operation.Put(StoreKey.FromText("large"), RandomNumberGenerator.GetBytes(500_000)))
            )
        );

    private void Fill()
    {
        using FileStream ballast = new(Ballast, FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 0);
        Assert.Throws<IOException>(() => ballast.Write(new byte[64 << 20]));
    }
}
