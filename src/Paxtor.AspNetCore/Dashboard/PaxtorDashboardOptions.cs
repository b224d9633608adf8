using Microsoft.AspNetCore.Http;

namespace Paxtor;

/// <summary>Options for the Paxtor dashboard.</summary>
public sealed class PaxtorDashboardOptions
{
    /// <summary>
    /// A function that returns the role of a request's user. Null or an undefined result, such as 0, denies all access.
    /// </summary>
    /// <remarks>
    /// <para>If set, it decides every request, also in Development. No user exceeds the role of the node's
    /// credential.</para>
    /// <para>By default, users who meet a policy or role passed to <c>RequireAuthorization</c> are viewers, and nobody
    /// else has access. In the Development environment, a browser on the same machine has full access without
    /// authorization, so never put that environment behind a proxy.</para>
    /// </remarks>
    public Func<HttpContext, DashboardRole?>? RoleOf { get; set; }

    /// <summary>
    /// A function that returns whether a request's user may read actor states, reminders, and the arguments and
    /// request contexts of queued jobs, which are application data. It is called only for users who have a role.
    /// </summary>
    /// <remarks>
    /// <para>By default, no role grants this access. The exception is a browser on the same machine, in the Development
    /// environment and without <see cref="RoleOf"/>.</para>
    /// <para>The page shows up to 64 KiB of a state, or 1 KiB if it is binary, and the next 100 reminders.</para>
    /// </remarks>
    public Func<HttpContext, bool>? CanReadState { get; set; }

    /// <summary>The name passed to <c>AddPaxtor</c>. The default is empty, which selects the default cluster.</summary>
    public string Cluster { get; set; } = "";
}

/// <summary>Specifies what a dashboard user may do. The roles match those of node credentials.</summary>
public enum DashboardRole
{
    /// <summary>Has read-only access.</summary>
    Viewer = 1,

    /// <summary>May also stop actors, remove permanent actors, control jobs and queues, and drain workers.</summary>
    Member = 2,

    /// <summary>May also release locks, move actors off a node and replace voters.</summary>
    Operator = 3,
}
