namespace Paxtor.Tests;

/// <summary>The times of real nodes: long ones by default, and a short one for the test that waits for it.</summary>
public static class Deadlines
{
    /// <summary>How long before the quorum an <see cref="Expiring"/> node gives up its session.</summary>
    public static readonly TimeSpan ExpiringMargin = TimeSpan.FromSeconds(2);

    /// <summary>For calls that must not time out on a busy machine.</summary>
    public static readonly CallOptions PatientCalls = new() { Timeout = TestOptions.RequestTimeout };

    /// <summary>
    /// Lets requests, calls, the session and the timeouts that derive from them outlast the stalls of a busy machine.
    /// </summary>
    /// <remarks>A test of handovers must also raise <see cref="PaxtorOptions.StopTimeout"/>.</remarks>
    public static PaxtorOptions Patient(this PaxtorOptions options)
    {
        options.RequestTimeout = TestOptions.RequestTimeout;
        options.SessionTimeToLive = TestOptions.SessionTimeToLive;
        options.Processes.CallTimeout = TestOptions.RequestTimeout;
        return options;
    }

    /// <summary>
    /// For a node whose session the test lets expire. Frequent renewals keep it alive through a stall of 5 s.
    /// </summary>
    public static void Expiring(PaxtorOptions options)
    {
        options.SessionTimeToLive = TimeSpan.FromSeconds(8);
        options.SessionMargin = ExpiringMargin;
        options.SessionRenewal = TimeSpan.FromMilliseconds(500);
    }

    /// <summary>Gives a node the default timeouts, for a test that waits for one of them or outlasts it.</summary>
    public static void Hasty(PaxtorOptions options)
    {
        options.RequestTimeout = new PaxtorOptions().RequestTimeout;
        options.Processes.CallTimeout = CallOptions.Default.Timeout;
    }
}
