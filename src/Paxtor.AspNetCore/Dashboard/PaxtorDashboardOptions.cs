using Microsoft.AspNetCore.Http;

namespace Paxtor;

/// <summary>The settings of the dashboard.</summary>
public sealed class PaxtorDashboardOptions
{
    /// <summary>
    /// Returns what the user of a request may do; null or an undefined value, such as 0, denies all access. The
    /// dashboard never allows more than the credential of its node does.
    /// </summary>
    /// <remarks>
    /// Without this function, everyone whom the application has authorized may look, and act only in the environment
    /// Development. There, a browser on this machine needs no authorization.
    /// If the function is set, it decides for every request, in Development too.
    /// </remarks>
    public Func<HttpContext, DashboardRole?>? RoleOf { get; set; }

    /// <summary>
    /// Returns whether the user of a request may read the states and reminders of actors, which are application data.
    /// It is asked only for users who have a role.
    /// </summary>
    /// <remarks>
    /// Without this function, no role includes that. Only in the environment Development, and without
    /// <see cref="RoleOf"/>, a browser on this machine may read them.
    /// </remarks>
    public Func<HttpContext, bool>? CanReadState { get; set; }

    /// <summary>The name that was given to <c>AddPaxtor</c>. Empty for the default cluster.</summary>
    public string Cluster { get; set; } = "";
}

/// <summary>
/// What a user of the dashboard may do. The roles are those of nodes.
/// </summary>
public enum DashboardRole
{
    /// <summary>May look.</summary>
    Viewer = 1,

    /// <summary>May also end named processes, remove names, operate scheduled jobs and drain workers.</summary>
    Member = 2,

    /// <summary>May also release locks, move names off a node and replace voters.</summary>
    Operator = 3,
}
