using System.Net.Sockets;

namespace Paxtor.Transport.Tests;

public class LogLevelTests
{
    private readonly Clock clock = new();
    private readonly TestLog log = new(Microsoft.Extensions.Logging.LogLevel.Trace);

    [Fact]
    public void A_name_that_does_not_resolve_is_a_warning_and_a_refused_connection_is_not()
    {
        TransportLogMessages messages = new(log, "a@x", clock);
        messages.DialFailed("b@x", "typo.example:4700", new SocketException((int)SocketError.HostNotFound));
        messages.DialFailed("b@x", "localhost:4700", new SocketException((int)SocketError.ConnectionRefused));
        Assert.Equal(1, log.CountOf("Warning: a@x cannot reach b@x at typo.example:4700: the name does not resolve"));
        Assert.Equal(1, log.CountOf("Debug: a@x cannot reach b@x at localhost:4700"));
    }

    [Fact]
    public void Lines_held_back_are_counted_at_the_level_of_the_next_one()
    {
        TransportLogMessages messages = new(log, "a@x", clock);
        for (int i = 0; i < 18; i++)
            messages.DialFailed("b@x", "localhost:4700", new SocketException((int)SocketError.ConnectionRefused));
        clock.Now += TimeSpan.FromMinutes(1);
        messages.DialFailed("b@x", "localhost:4700", new SocketException((int)SocketError.ConnectionRefused));
        Assert.Equal(1, log.CountOf("Debug: a@x suppressed 13 messages like the next one"));
        Assert.Equal(0, log.CountOf("Warning"));
        Assert.Equal(7, log.Lines.Count());
    }

    private sealed class Clock : TimeProvider
    {
        public TimeSpan Now { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now.Ticks;
    }
}
