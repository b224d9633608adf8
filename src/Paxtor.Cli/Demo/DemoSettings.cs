using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Demo;

/// <summary>The sizes of the demo.</summary>
internal static class DemoSettings
{
    public const int Voters = 3;
    public const int Workers = 5;
    public const int Hosts = 3;
    public const int PoolWorkers = 3;

    /// <summary>Unless it is 0, a killed process leaves the runtime's sockets in the temporary directory.</summary>
    public const string DiagnosticsVariable = "DOTNET_EnableDiagnostics";

    /// <summary>The number of workers while the voters are replaced.</summary>
    public const int Movers = 3;

    /// <summary>
    /// The number of increments before each step: the kill of the owner, the kill of the leader, its return, and the
    /// end.
    /// </summary>
    public const int IncrementsEachAct = 15;

    /// <summary>The number of replies that each host gets before the kill, and each remaining host after it.</summary>
    public const int CallsEachHost = 5;

    /// <summary>
    /// The shortest time after which the session of a killed node expires, since it is renewed three times as often.
    /// </summary>
    public static TimeSpan ShortestExpiry { get; } = new PaxtorOptions().SessionTimeToLive * 2 / 3;

    /// <summary>
    /// How long the demo waits for the witness of a process before it kills that process. There may be none.
    /// </summary>
    public static TimeSpan WitnessTimeout { get; } =
        OperatingSystem.IsLinux() && ProgramPath.Find("sh") is not null ? TimeSpan.FromSeconds(10) : TimeSpan.Zero;

    /// <summary>The demo fails if it takes longer.</summary>
    public static TimeSpan Limit { get; } = TimeSpan.FromSeconds(180);

    /// <summary>How long the output of a process may stay open after its end: its own child may hold it.</summary>
    public static TimeSpan OutputTimeout { get; } = TimeSpan.FromSeconds(5);
}
