using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;

namespace Repository;

/// <summary>
/// Kubernetes' API server, controller manager and scheduler on loopback, with three machines. There is no kubelet:
/// <see cref="Site"/> sets the status of pods.
/// </summary>
public sealed class ControlPlane : IAsyncLifetime
{
    private const string Controllers =
        "statefulset,disruption,serviceaccount,deployment,replicaset,job,persistentvolume-binder";

    private readonly TempFolder folder = new();
    private readonly List<ChildProcess> servers = [];
    private readonly string token = RandomNumberGenerator.GetHexString(32);
    private readonly int port = OwnPorts.Take();
    private EtcdCluster? etcd;
    private HttpClient? http;
    private string programs = "";

    /// <summary>Whether the feature gate MaxUnavailableStatefulSet is on.</summary>
    public bool HasMaxUnavailable { get; init; }

    /// <summary>The folder of helm, kubectl and the servers.</summary>
    public static Task<string> FetchAsync() =>
        Fetched.CondaAsync("kubernetes-server", "kubernetes-client", "kubernetes-helm");

    public async ValueTask InitializeAsync()
    {
        programs = await FetchAsync();
        etcd = new EtcdCluster(1);
        http = CreateCredentials();
        string gates = $"--feature-gates=MaxUnavailableStatefulSet={HasMaxUnavailable}";
        Serve(
            "kube-apiserver",
            gates,
            $"--etcd-servers={etcd.Members[0].ClientUrl}",
            "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1",
            "--endpoint-reconciler-type=none",
            $"--secure-port={port}",
            $"--tls-cert-file={folder["certificate"]}",
            $"--tls-private-key-file={folder["key"]}",
            $"--token-auth-file={folder["tokens"]}",
            "--authorization-mode=RBAC",
            "--service-account-issuer=https://127.0.0.1",
            $"--service-account-key-file={folder["key"]}",
            $"--service-account-signing-key-file={folder["key"]}",
            "--service-cluster-ip-range=10.0.0.0/24",
            "--enable-admission-plugins=PodNodeSelector",
            "--disable-admission-plugins=TaintNodesByCondition,StorageObjectInUseProtection"
        );
        await await Task.WhenAny(
            Wait.RetryAsync(() => http.GetStringAsync("/readyz"), static e => e is HttpRequestException),
            servers[0].MustRunAsync()
        );
        string[] client = [gates, $"--kubeconfig={ConfigurationFor(token)}", "--secure-port=0", "--leader-elect=false"];
        Serve("kube-controller-manager", [.. client, $"--controllers={Controllers}"]);
        Serve("kube-scheduler", client);
        await AddMachinesAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ChildProcess server in servers)
            await server.DisposeAsync();
        http?.Dispose();
        etcd?.Dispose();
        folder.Dispose();
    }

    /// <summary>Starts a script in the checkout, whose kubectl and helm know only this cluster.</summary>
    /// <param name="script">The script. Each command must succeed.</param>
    /// <param name="space">The namespace.</param>
    /// <param name="user">The token of a service account; null for the administrator.</param>
    internal ChildProcess Start(string script, string space, string? user = null) =>
        ChildProcess.Start("bash", ["-eo", "pipefail", "-c", script], start =>
        {
            start.WorkingDirectory = Tree.Root;
            start.Environment.Clear();
            start.Environment["PATH"] = $"{programs}:/usr/bin:/bin";
            start.Environment["HOME"] = folder.Path;
            start.Environment["KUBECONFIG"] = ConfigurationFor(user ?? token, space);
        });

    /// <summary>Calls the API.</summary>
    /// <returns>The answer, which is a <c>Status</c> if the call has failed.</returns>
    internal async Task<JsonNode> CallAsync(HttpMethod method, string path, string? json = null)
    {
        using HttpRequestMessage request = new(method, path);
        string type = method == HttpMethod.Patch ? "application/merge-patch+json" : "application/json";
        if (json is not null)
            request.Content = new StringContent(json, new MediaTypeHeaderValue(type));
        using HttpResponseMessage response = await http!.SendAsync(request);
        return JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
    }

    internal async Task CreateAsync(string path, string json)
    {
        JsonNode answer = await CallAsync(HttpMethod.Post, path, json);
        Assert.True(answer.At("kind") != "Status", answer.ToString());
    }

    private void Serve(string program, params string[] arguments) =>
        servers.Add(ChildProcess.Start(Path.Combine(programs, program), arguments, static start =>
            {
                start.Environment.Clear();
                start.Environment["GOMAXPROCS"] = "1";
            }));

    private HttpClient CreateCredentials()
    {
        using RSA key = RSA.Create(2048);
        CertificateRequest request = new("CN=localhost", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        SubjectAlternativeNameBuilder names = new();
        names.AddIpAddress(System.Net.IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        using X509Certificate2 certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        File.WriteAllText(folder["certificate"], certificate.ExportCertificatePem());
        File.WriteAllText(folder["key"], key.ExportRSAPrivateKeyPem());
        File.WriteAllText(folder["tokens"], $"{token},admin,admin,system:masters\n");
        string hash = certificate.GetCertHashString(HashAlgorithmName.SHA256);
        SocketsHttpHandler handler = new() { UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) =>
            shown?.GetCertHashString(HashAlgorithmName.SHA256) == hash;
        return new HttpClient(handler)
        {
            BaseAddress = new Uri($"https://127.0.0.1:{port}"),
            DefaultRequestHeaders = { Authorization = new AuthenticationHeaderValue("Bearer", token) },
        };
    }

    private string ConfigurationFor(string user, string space = "default")
    {
        string file = folder[$"{Guid.NewGuid():N}.yaml"];
        File.WriteAllText(
            file,
            $$$"""
            apiVersion: v1
            kind: Config
            clusters: [{name: c, cluster: {server: "https://127.0.0.1:{{{port}}}", certificate-authority: certificate}}]
            users: [{name: u, user: {token: "{{{user}}}"}}]
            contexts: [{name: c, context: {cluster: c, user: u, namespace: "{{{space}}}"}}]
            current-context: c
            """
        );
        return file;
    }

    private async Task AddMachinesAsync()
    {
        for (int i = 0; i < 3; i++)
            await CreateAsync(
                "/api/v1/nodes",
                $$$"""
                {"metadata": {"name": "m{{{i}}}",
                              "labels": {"kubernetes.io/hostname": "m{{{i}}}", "pair": "{{{(i < 2 ? "yes" : "no")}}}"}},
                 "status": {"capacity": {"cpu": "100", "memory": "500Gi", "pods": "200"},
                            "conditions": [{"type": "Ready", "status": "True"}]}}
                """
            );
    }
}
