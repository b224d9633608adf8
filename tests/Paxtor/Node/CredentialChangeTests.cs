using System.Runtime.CompilerServices;
using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Paxtor.Node;
using Paxtor.Transport;

namespace Paxtor.Tests.Node;

/// <summary>
/// Three voters and two clients get a new secret, or a new authority, while they run and work. The clients take and
/// release locks all the time, and one lock is held throughout.
/// </summary>
[UnsupportedOSPlatform("windows")]
public sealed class CredentialChangeTests : IAsyncLifetime
{
    private readonly TempFolder folder = new();
    private readonly LoopbackCluster cluster = new();
    private readonly CancellationTokenSource working = new();
    private readonly List<Task<int>> load = [];
    private readonly List<PaxtorNode> nodes = [];
    private LockHandle? held;

    private string[] Names => [.. cluster.Voters.Select(static v => v[..v.LastIndexOf(':')]), "c1@x", "c2@x"];

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await cluster.DisposeAsync();
        working.Dispose();
        folder.Dispose();
    }

    [Fact]
    public async Task Secret_IsReplacedInAnyOrder_WithoutAFailedRequest()
    {
        string old = ClusterSecret.New().Reveal(),
            next = ClusterSecret.New().Reveal();
        foreach (string name in Names)
            Write(name, "secret", old);
        await StartAsync(static (options, file) => options.SecretFile = file("secret"));

        // While two nodes have only the new secret half, nothing changes for them.
        Write(Names[0], "secret", $"{old}\n{next[..20]}");
        Write(Names[3], "secret", "");
        await UntilLoggedAsync("Line 2 of 2");
        await UntilLoggedAsync("The cluster secret must be one made by");

        foreach (string name in Shuffled())
            Write(name, "secret", $"{old}\n{next}");
        await UntilAcceptedAsync(Id(next), by: 4);
        foreach (string name in Shuffled())
        {
            Write(name, "secret", next);
            await UntilAsync(async () =>
                !(await nodes[Index(name)].Admin.GetCredentialUseAsync())[0].Id.Equals(Id(old))
            );
        }

        await UntilAcceptedAsync(Id(old), by: 0);
        await EndLoadAsync();

        // The old secret opens nothing any more, also together with the name of a member.
        await using PaxtorNode stranger = await cluster.ClientAsync(old);
        await UntilLoggedAsync("do both nodes have the same secret");
        Assert.False(stranger.Status.HasQuorum);
        await using PaxtorNode fresh = await cluster.ClientAsync(next);
        await using LockHandle free = await fresh.Locks.AcquireAsync("held", Wait.Limit);
        Assert.False(stranger.Status.HasQuorum);
    }

    [Fact]
    public async Task Authority_IsReplacedInAnyOrder_WithoutAFailedRequest()
    {
        using X509Certificate2 old = Authority();
        using X509Certificate2 next = Authority();
        string both = old.ExportCertificatePem() + "\n" + next.ExportCertificatePem();
        foreach (string name in Names)
        {
            Issue(name, old);
            Write(name, "authority", old.ExportCertificatePem());
        }

        await StartAsync(
            static (options, file) =>
            {
                options.CertificateFile = file("certificate");
                options.CertificateKeyFile = file("key");
                options.AuthorityFile = file("authority");
            }
        );
        foreach (string name in Shuffled())
            Write(name, "authority", both);
        await UntilAcceptedAsync(Id(next), by: 4);
        foreach (string name in Shuffled())
            Issue(name, next);
        await UntilAsync(async () => (await UseOf(Id(next)))?.CertificatesOf.Count == 4);
        foreach (string name in Shuffled())
            Write(name, "authority", next.ExportCertificatePem());
        await UntilAcceptedAsync(Id(old), by: 0);
        await EndLoadAsync();
    }

    private static string Id(string secret) => TransportSecurity.FromSecret(ClusterSecret.Parse(secret)).Accepted[0];

    private static string Id(X509Certificate2 authority) =>
        TransportSecurity.FromCertificates(authority, [authority]).Accepted[0];

    private int Index(string name) => Array.IndexOf(Names, name);

    private string[] Shuffled()
    {
        string[] names = Names;
        Random.Shared.Shuffle(names);
        return names;
    }

    private string PathOf(string name, string file) => folder[$"{name}.{file}"];

    /// <summary>Writes a file in place, as an editor may.</summary>
    private void Write(string name, string file, string text)
    {
        using FileStream stream = new(
            PathOf(name, file),
            new FileStreamOptions
            {
                Mode = FileMode.Create,
                Access = FileAccess.Write,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            }
        );
        using StreamWriter writer = new(stream);
        writer.Write(text);
    }

    private async Task StartAsync(Action<PaxtorOptions, Func<string, string>> credentials)
    {
        foreach (string name in Names)
        {
            PaxtorOptions options = cluster.Options(nodes.Count < 3 ? nodes.Count : null);
            options.Name = name;
            options.CredentialInterval = TimeSpan.FromMilliseconds(100);
            credentials(options, file => PathOf(name, file));
            PaxtorNode node = await PaxtorNode.StartAsync(options, cluster.Log);
            nodes.Add(node);
            if (nodes.Count <= 3)
                cluster.Nodes[nodes.Count - 1] = node;
        }

        held = await nodes[3].Locks.AcquireAsync("held", Wait.Limit);
        load.AddRange(nodes.Skip(2).Select(WorkAsync));
    }

    /// <summary>Takes and releases locks that other nodes want too. Any exception fails the test.</summary>
    private async Task<int> WorkAsync(PaxtorNode node)
    {
        int taken = 0;
        using PeriodicTimer pace = new(TimeSpan.FromMilliseconds(TestOptions.Scale(10, 1)));
        while (!working.IsCancellationRequested && await pace.WaitForNextTickAsync())
        {
            await using LockHandle handle = await node.Locks.AcquireAsync($"work {taken % 3}");
            taken++;
            await Task.Yield();
        }

        return taken;
    }

    private async Task EndLoadAsync()
    {
        // The connections have gone on. So no voter thought that its leader had ended.
        Assert.DoesNotContain(cluster.Log.Lines, static l =>
            l.Contains("is no longer accepted", StringComparison.Ordinal)
        );
        await working.CancelAsync();
        int[] taken = await Task.WhenAll(load).WaitAsync(Wait.Limit);
        Assert.All(taken, static t => Assert.NotEqual(0, t));
        Assert.True(held!.IsHeld);
        await held.DisposeAsync();
        await nodes[3].DisposeAsync();
        await nodes[4].DisposeAsync();
    }

    private async Task<CredentialUse?> UseOf(string id) =>
        (await nodes[0].Admin.GetCredentialUseAsync()).FirstOrDefault(u => u.Id == id);

    private Task UntilAcceptedAsync(string id, int by) =>
        UntilAsync(async () =>
        {
            CredentialUse? use = await UseOf(id);
            return by == (use is null ? 0 : use.Nodes - use.NotAcceptedBy.Count);
        });

    private Task UntilLoggedAsync(string part) =>
        UntilAsync(() => Task.FromResult(cluster.Log.Lines.Any(l => l.Contains(part, StringComparison.Ordinal))));

    /// <summary>Waits for a condition, and fails as soon as the load does.</summary>
    private Task UntilAsync(
        Func<Task<bool>> condition,
        [CallerArgumentExpression(nameof(condition))] string what = ""
    ) =>
        Wait.UntilAsync(
            async () =>
            {
                if (load.Find(static l => l.IsFaulted) is { } failed)
                    await failed;
                return await condition();
            },
            what
        );

    private static X509Certificate2 Authority()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=Paxtor CA", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(100));
    }

    private void Issue(string name, X509Certificate2 authority)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=node", key, HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        names.AddUri(new Uri("paxtor:" + name));
        request.CertificateExtensions.Add(names.Build());
        using X509Certificate2 made = request.Create(
            authority,
            DateTimeOffset.UtcNow.AddHours(-1),
            DateTimeOffset.UtcNow.AddDays(50),
            RandomNumberGenerator.GetBytes(8)
        );
        Write(name, "certificate", made.ExportCertificatePem());
        Write(name, "key", key.ExportPkcs8PrivateKeyPem());
    }
}
