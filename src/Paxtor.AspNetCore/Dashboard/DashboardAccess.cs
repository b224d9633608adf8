using System.Net;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>Decides what the user of a request may do.</summary>
internal sealed class DashboardAccess(PaxtorDashboardOptions options, PaxtorNode node, IHostEnvironment? environment)
{
    /// <summary>
    /// The header that scripts of the page send with each action. Pages of other sites cannot send it.
    /// </summary>
    public const string ActionHeader = "Paxtor-Action";

    /// <summary>The sentence for those who may not look.</summary>
    public const string Remedy =
        "Access to the dashboard is denied. To grant access, set RoleOf in its options to a function that checks the "
        + "user, or pass a policy or a role to app.MapPaxtorDashboard(…).RequireAuthorization(…).";

    /// <summary>Returns the role of the user; null if he may not even look.</summary>
    public DashboardRole? RoleOf(HttpContext context)
    {
        DashboardRole? role;
        if (options.RoleOf is { } roleOf)
            role = roleOf(context) is { } given && Enum.IsDefined(given) ? given : null;
        else if (IsDeveloper(context))
            role = DashboardRole.Operator;
        else
            role = IsAuthorized(context.GetEndpoint()?.Metadata) ? DashboardRole.Viewer : null;
        DashboardRole most = (DashboardRole)node.Role;
        return role > most ? most : role;
    }

    /// <summary>Whether a user who has a role may also read the states and reminders of actors.</summary>
    public bool CanReadState(HttpContext context) =>
        options.CanReadState?.Invoke(context) ?? (options.RoleOf is null && IsDeveloper(context));

    /// <summary>
    /// Whether a script of another site asks. It could read the answer if this application allows that by CORS, as
    /// many do in Development. Links of other sites may open the page.
    /// </summary>
    public static bool IsFromOtherSite(HttpRequest request) =>
        request.Headers["Sec-Fetch-Site"].ToString() is "cross-site" or "same-site"
        && request.Headers["Sec-Fetch-Mode"].ToString() is not "navigate";

    /// <summary>
    /// Whether a request to act was sent by a script of this page. A form of another site cannot set the header, and a
    /// script of another site may not, unless this application allows it by CORS. Browsers also say where a request
    /// comes from.
    /// </summary>
    public static bool IsFromPage(HttpRequest request) =>
        request.Headers.ContainsKey(ActionHeader)
        && request.Headers["Sec-Fetch-Site"].ToString() is "" or "same-origin";

    private bool IsDeveloper(HttpContext context) => environment?.IsDevelopment() == true && IsFromHere(context);

    /// <summary>
    /// Whether the application checks the user with a policy or a role. Merely being signed in is not enough, since
    /// customers sign in too. AllowAnonymous() overrides RequireAuthorization().
    /// </summary>
    private static bool IsAuthorized(EndpointMetadataCollection? endpoint)
    {
        if (endpoint?.GetMetadata<IAuthorizeData>() is null || endpoint.GetMetadata<IAllowAnonymous>() is not null)
            return false;
        return endpoint.Any(static item =>
            item switch
            {
                AuthorizationPolicy or IAuthorizationRequirementData => true,
                IAuthorizeData data => !string.IsNullOrWhiteSpace(data.Policy)
                    || !string.IsNullOrWhiteSpace(data.Roles),
                _ => false,
            }
        );
    }

    /// <summary>
    /// Whether the browser runs on this machine, and has asked for this machine by name. Otherwise another site could
    /// let its host name lead to this machine, and read the page.
    /// </summary>
    private static bool IsFromHere(HttpContext context) =>
        (context.Connection.RemoteIpAddress is not { } remote || IPAddress.IsLoopback(remote))
        && !context.Request.Headers.ContainsKey("X-Forwarded-For")
        && !context.Request.Headers.ContainsKey("X-Original-For") // UseForwardedHeaders() makes it of that.
        && IsThisMachine(context.Request.Host.Host);

    private static bool IsThisMachine(string host) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || host.EndsWith(".localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(host, out IPAddress? address) && IPAddress.IsLoopback(address));
}
