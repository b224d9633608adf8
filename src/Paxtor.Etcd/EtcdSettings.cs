using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Coordination;
using Paxtor.Foundation.Text;
using Paxtor.Node;

namespace Paxtor.Etcd;

/// <summary>The checked settings of the engine.</summary>
internal sealed class EtcdSettings
{
    /// <summary>The limit of endpoints.</summary>
    private const int MaxEndpoints = 32;

    public required IReadOnlyList<Uri> Endpoints { get; init; }

    /// <summary>The beginning of every key.</summary>
    public required byte[] Prefix { get; init; }

    /// <summary>The user, or null.</summary>
    public required EtcdUser? User { get; init; }

    /// <summary>The TLS settings, or null if no endpoint is <c>https://</c>.</summary>
    public required EtcdTls? Tls { get; init; }

    public required StoreLimits Limits { get; init; }

    /// <summary>The time-out of a request, with all its attempts.</summary>
    public required TimeSpan RequestTimeout { get; init; }

    /// <summary>Reads and checks the settings.</summary>
    /// <exception cref="PaxtorConfigurationException">A setting is wrong; the message says which one.</exception>
    public static EtcdSettings Read(
        EtcdOptions options,
        string cluster,
        TimeSpan requestTimeout,
        ILogger? logger = null
    )
    {
        logger ??= NullLogger.Instance;
        string[] urls = SettingText.Split(options.Endpoints);
        Uri[] endpoints = [.. urls.Select(url => ReadEndpoint(url) ?? throw Malformed(url, urls)).Distinct()];
        if (endpoints.Length is 0 or > MaxEndpoints)
            throw new PaxtorConfigurationException(
                $"Paxtor:Etcd:Endpoints lists {endpoints.Length} endpoints. List the client URLs of all members, at "
                    + $"most {MaxEndpoints}: 'https://10.0.0.1:2379, https://10.0.0.2:2379'."
                    + (options.EndpointList.Loaded is { } origin ? $" The value comes from {origin.Source}." : "")
            );
        if (
            !options.AllowPlainHttp
            && Array.Find(endpoints, static e => e.Scheme == Uri.UriSchemeHttp && !e.IsLoopback) is { } open
        )
        {
            throw new PaxtorConfigurationException(
                $"'{open}' in Paxtor:Etcd:Endpoints is on another machine, and http:// sends keys and passwords unencrypted. Use https://, or allow it: Paxtor:Etcd:AllowPlainHttp=true (paxtor: --etcd-allow-plain-http)."
            );
        }

        bool tls = Array.Exists(endpoints, static e => e.Scheme == Uri.UriSchemeHttps);
        if (!tls && SettingText.Split([options.AuthorityFile, options.CertificateFile]).Length > 0)
            throw new PaxtorConfigurationException(
                "Paxtor:Etcd specifies a certificate file, but all Paxtor:Etcd:Endpoints start with "
                    + "http://. Use https:// endpoints, or remove the certificates."
            );
        return new EtcdSettings
        {
            Endpoints = endpoints,
            Prefix = Encoding.UTF8.GetBytes(ReadPrefix(options) ?? cluster + "/"),
            User = ReadUser(options, logger),
            Tls = tls ? new EtcdTls(options, logger) : null,
            Limits = options.Limits,
            RequestTimeout = requestTimeout,
        };
    }

    /// <summary>With a typographic dash, it would be the valid URL of another host.</summary>
    private static Uri? ReadEndpoint(string text) =>
        Ascii.IsValid(text)
        && Uri.TryCreate(text, UriKind.Absolute, out Uri? uri)
        && uri is { Scheme: "http" or "https", Host.Length: > 0, AbsolutePath: "/", UserInfo: "" }
            ? uri
            : null;

    /// <summary>A login is looked for in all items, since a comma in its password splits the URL.</summary>
    private static PaxtorConfigurationException Malformed(string url, string[] all) =>
        new(
            Array.FindLast(all, static u => u.Contains('@', StringComparison.Ordinal)) is { } login
                ? $"Paxtor:Etcd:Endpoints contains a user name in the URL of '{Secrets.Redact(login).Split('@')[^1]}'."
                    + " Set Paxtor:Etcd:UserName and Paxtor:Etcd:PasswordFile instead."
                : $"'{url}' in Paxtor:Etcd:Endpoints is not a valid etcd client URL. Use 'https://host:port' or "
                    + $"'http://host:port'.{TypedText.Hint(url)}"
        );

    /// <summary>
    /// Padding cannot simply be removed: earlier versions take it as part of the prefix, so their keys and their
    /// running nodes would be left behind.
    /// </summary>
    private static string? ReadPrefix(EtcdOptions options) =>
        options.Prefix is { Length: > 0 } prefix && !options.ExactPrefix && TypedText.Unpad(prefix) != prefix
            ? throw new PaxtorConfigurationException(
                $"Paxtor:Etcd:Prefix is '{SettingText.Show(prefix)}', with whitespace, quotes or invisible characters "
                    + "around it, so this node would share no locks with nodes that use "
                    + $"'{TypedText.Unpad(prefix)}'. Remove them. If the cluster already stores its keys under "
                    + "exactly this prefix, set Paxtor:Etcd:ExactPrefix=true (paxtor: PAXTOR_ETCD_EXACT_PREFIX=true)."
            )
            : options.Prefix;

    private static EtcdUser? ReadUser(EtcdOptions options, ILogger logger)
    {
        // Blanks and quotes may be part of a password.
        string? password = options.Password?.TrimEnd('\r', '\n') is { Length: > 0 } text ? text : null;
        string? file = SettingText.CleanPath(options.PasswordFile);
        if (password is not null && file is not null)
            throw new PaxtorConfigurationException(
                "Paxtor:Etcd:Password and Paxtor:Etcd:PasswordFile are both set. Remove one of them."
            );
        if (TypedText.Unpad(options.UserName) is not { } name)
        {
            return (password ?? file) is not null
                ? throw new PaxtorConfigurationException(
                    "Paxtor:Etcd has a password, but Paxtor:Etcd:UserName is missing. Set it, or remove the password."
                )
                : null;
        }

        if (file is not null)
            return new EtcdUser(name, ReadPasswordFile(file, logger).Read);
        return options.Password is not null
            ? new EtcdUser(name, () => password ?? "")
            : throw new PaxtorConfigurationException(
                $"Paxtor:Etcd:UserName is '{name}', and neither Paxtor:Etcd:Password nor Paxtor:Etcd:PasswordFile is set. Set one of them."
            );
    }

    private static RenewedFiles<string> ReadPasswordFile(string file, ILogger logger) =>
        new(
            "password",
            () => [SettingFile.ReadPassword("Paxtor:Etcd:PasswordFile", file)],
            static texts => texts[0]!.TrimEnd('\r', '\n'),
            logger
        );
}
