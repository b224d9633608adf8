using System.Net;
using System.Net.Sockets;
using System.Security.Claims;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>
/// Serves the dashboard on this machine alone, to browsers that know a random key. The first request has it in its URL,
/// and the browser keeps it as a cookie.
/// </summary>
/// <remarks>No member has a type of ASP.NET Core, so that <c>paxtor</c> can be compiled without it.</remarks>
internal sealed class LocalDashboard : IAsyncDisposable
{
    /// <summary>The port, unless another one is asked for.</summary>
    public const int UsualPort = 4790;

    private const string CookieName = "paxtor-key";
    private const int KeyLength = 32;
    private const int PathLength = 16;
    private const int MaxTries = 5;
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(2);

    private readonly WebApplication app;

    /// <summary>
    /// The path of the page. Browsers send a cookie to all ports of a machine, but only for its path. So the servers of
    /// other users do not get the key. The address with the key does not have this path, because others may see it.
    /// </summary>
    private readonly string path = "/" + RandomNumberGenerator.GetHexString(PathLength, lowercase: true);
    private readonly string key = RandomNumberGenerator.GetHexString(KeyLength, lowercase: true);
    private string? keyForOnce;

    private LocalDashboard(PaxtorNode node, ILoggerFactory logging, int port)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(k => k.Listen(IPAddress.Loopback, port));
        builder.Services.AddSingleton<SocketTransportFactory>().AddSingleton(TimeProvider.System);
        builder.Services.Replace(ServiceDescriptor.Singleton<IConnectionListenerFactory, GatedTransport>());
        builder.Services.AddRouting();
        builder.Services.AddSingleton(logging);
        builder.Services.AddSingleton(node);
        builder.Services.Configure<HostOptions>(static o => o.ShutdownTimeout = ShutdownTimeout);
        app = builder.Build();
        app.Use(CheckAsync);
        // The credential of the node limits both: the store refuses what it does not allow.
        app.MapPaxtorDashboard(path, static o =>
        {
            o.RoleOf = static _ => DashboardRole.Operator;
            o.CanReadState = static _ => true;
        });
    }

    /// <summary>The address with the key.</summary>
    public string Url => UrlWith(key);

    /// <summary>
    /// Returns an address whose key works once. Other users of this machine can see the arguments of a browser.
    /// </summary>
    public string UrlForOnce()
    {
        string once = RandomNumberGenerator.GetHexString(KeyLength, lowercase: true);
        Volatile.Write(ref keyForOnce, once);
        return UrlWith(once);
    }

    /// <summary>Starts to serve.</summary>
    /// <param name="node">The node whose cluster is shown. It is not disposed with the dashboard.</param>
    /// <param name="port">The port. Null for the usual one, or any other if that is in use.</param>
    /// <param name="logging">The log.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="IOException">The port is in use.</exception>
    /// <exception cref="SocketException">The port cannot be used.</exception>
    public static async Task<LocalDashboard> StartAsync(
        PaxtorNode node,
        int? port,
        ILoggerFactory logging,
        CancellationToken cancellationToken
    )
    {
        for (int tries = 1; ; tries++)
        {
            // Another program can take a free port in the moment between its choice and its use.
            LocalDashboard dashboard = new(node, logging, port ?? (tries == 1 ? UsualPort : 0));
            try
            {
                await dashboard.app.StartAsync(cancellationToken).ConfigureAwait(false);
                return dashboard;
            }
            catch (Exception e) when (port is null && tries < MaxTries && IsInUse(e))
            {
                await dashboard.DisposeAsync().ConfigureAwait(false);
            }
            catch
            {
                await dashboard.DisposeAsync().ConfigureAwait(false);
                throw;
            }
        }
    }

    /// <summary>Ends the live feeds, and closes the port.</summary>
    public async ValueTask DisposeAsync()
    {
        await app.StopAsync().ConfigureAwait(false);
        await app.DisposeAsync().ConfigureAwait(false);
    }

    private static bool IsInUse(Exception e) =>
        e is IOException { InnerException: AddressInUseException }
        || e is SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse };

    private string UrlWith(string text) => $"{app.Urls.First()}/?key={text}";

    private Task CheckAsync(HttpContext context, RequestDelegate next)
    {
        HttpRequest request = context.Request;
        // The page of another site can give its own name the address of this machine. It would then be of the same
        // origin as the dashboard.
        if (request.Host.Host is not ("localhost" or "127.0.0.1" or "[::1]"))
            return RefuseAsync(context, StatusCodes.Status403Forbidden, "Invalid host name. Use http://localhost.");
        if (request.Query["key"].ToString() is { Length: > 0 } given && (IsKey(given) || IsKeyForOnce(given)))
        {
            context.Response.Cookies.Append(
                CookieName,
                key,
                new CookieOptions
                {
                    Path = path,
                    HttpOnly = true,
                    SameSite = SameSiteMode.Strict,
                }
            );
            context.Response.Headers.CacheControl = "no-store";
            if (request.Headers["Sec-Fetch-Site"] != "cross-site")
            {
                context.Response.Redirect(path + "/");
                return Task.CompletedTask;
            }

            // After a link on another site, such as Aspire's dashboard, a browser would follow a redirect without the
            // strict cookie. A refresh is a navigation of this site.
            context.Response.ContentType = "text/html; charset=utf-8";
            return context.Response.WriteAsync(
                $"""<!doctype html><meta http-equiv="refresh" content="0; url={path}/">""",
                context.RequestAborted
            );
        }

        if (!IsKey(request.Cookies[CookieName] ?? ""))
            return RefuseAsync(
                context,
                StatusCodes.Status401Unauthorized,
                "The access key is missing or no longer valid. Open the full URL printed by 'paxtor dashboard'."
            );
        GatedTransport.Admit(context);
        // The audit log names the user.
        context.User = new ClaimsPrincipal(
            new ClaimsIdentity([new Claim(ClaimTypes.Name, Environment.UserName)], "key")
        );
        return next(context);
    }

    private bool IsKey(string given) => AreEqual(given, key);

    private bool IsKeyForOnce(string given) =>
        Volatile.Read(ref keyForOnce) is { } once
        && AreEqual(given, once)
        && Interlocked.CompareExchange(ref keyForOnce, null, once) == once;

    /// <summary>Compares in a time that does not depend on where the texts differ.</summary>
    private static bool AreEqual(string given, string expected) =>
        CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(given), Encoding.UTF8.GetBytes(expected));

    private static Task RefuseAsync(HttpContext context, int status, string sentence)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(sentence + "\n", context.RequestAborted);
    }
}
