using System.Diagnostics;
using Paxtor.Transport;

namespace Paxtor.Node;

/// <summary>What <see cref="PaxtorOptions.SurvivePauses"/> means for a node.</summary>
/// <param name="Reason">Why the node survives its own pauses, for the log. Null if it does not.</param>
/// <param name="Allowance">
/// How much longer its lease is for that. Zero for the only voter, whose store pauses together with it.
/// </param>
/// <param name="AwaitsOthers">Whether it waits for other nodes that survive their pauses.</param>
internal sealed record PauseSetting(string? Reason, TimeSpan Allowance, bool AwaitsOthers)
{
    public static readonly PauseSetting Off = new(null, TimeSpan.Zero, AwaitsOthers: false);

    public static readonly TimeSpan LongestPause = TimeSpan.FromHours(2);

    /// <summary>Whether the node has chosen it, and so gives it up in a cluster with other machines.</summary>
    public bool IsAutomatic { get; init; }

    /// <param name="options">The settings, with times that are checked.</param>
    /// <param name="isSingle">Whether they make the node the only voter.</param>
    /// <param name="servers">The hosts of the store.</param>
    /// <param name="role">The role of the node's credential.</param>
    /// <param name="grace">The node's grace.</param>
    public static PauseSetting Read(
        PaxtorOptions options,
        bool isSingle,
        IEnumerable<string> servers,
        AccessRole role,
        TimeSpan grace
    )
    {
        bool isDevelopment = options.IsDevelopment ?? ((isSingle && Debugger.IsAttached) || IsDevelopmentProcess());
        if (!(options.SurvivePauses ?? isDevelopment))
            return Off;
        // A laptop that stops at a breakpoint, or leaves the network, would block the locks of a shared cluster.
        if (options.SurvivePauses is null && !servers.All(ThisMachine.Is))
            return Off;
        string? reason =
            options.SurvivePauses is true ? "Paxtor:SurvivePauses is set"
            : isSingle ? "it is the only voter, in development"
            : Debugger.IsAttached || options.IsDebugged ? "it runs under a debugger, in development"
            : IsUnderAspire() ? "it runs under Aspire, in development"
            : null;
        TimeSpan lease = options.SessionTimeToLive + options.SessionCrashDelay + grace;
        TimeSpan allowance =
            reason is null || isSingle ? TimeSpan.Zero
            : role == AccessRole.Operator || options.Engine is not null ? LongestPause
            // The voters give other roles no lease beyond that.
            : TimeSpan.FromSeconds(Math.Max(0, Math.Floor((TimingSetting.LargestTimeToLive - lease).TotalSeconds)));
        return new PauseSetting(reason, allowance, AwaitsOthers: true) { IsAutomatic = options.SurvivePauses is null };
    }

    /// <summary>A program without a host has no environment, but may have the variable.</summary>
    public static bool IsDevelopmentProcess() =>
        "Development".Equals(
            Environment.GetEnvironmentVariable("DOTNET_ENVIRONMENT"),
            StringComparison.OrdinalIgnoreCase
        );

    /// <summary>Aspire has no variable of its own. It sets these two only for projects that it runs.</summary>
    private static bool IsUnderAspire() =>
        Environment.GetEnvironmentVariable("DOTNET_SYSTEM_CONSOLE_ALLOW_ANSI_COLOR_REDIRECTION") is not null
        && Environment
            .GetEnvironmentVariable("OTEL_RESOURCE_ATTRIBUTES")
            ?.Contains("service.instance.id=", StringComparison.Ordinal) == true;
}
