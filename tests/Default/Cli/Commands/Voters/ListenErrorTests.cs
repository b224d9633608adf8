using Paxtor.Cli.Tests.Map;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>A command that cannot listen says so without a stack trace.</summary>
public sealed class ListenErrorTests
{
    [Theory]
    [Trait("Run", "Full")]
    [InlineData("${P% *} node -q single -d d --listen 127.0.0.1:$port --health 127.0.0.1:$port", "port is in use")]
    [InlineData("${P% *} node -q single -d d --health 192.0.2.1:$port", "--health: cannot listen")]
    [InlineData("PAXTOR_POOLS=$(printf %0120d 1) $P start --host localhost", "too long. Change PAXTOR_POOLS")]
    [InlineData("umask 77; mkdir -p d/pool.sock; PAXTOR_POOLS=d $P start --host localhost", "PAXTOR_POOLS")]
    public async Task Command_ExitsWith78(string line, string message)
    {
        using TempFolder folder = new();
        (int code, _, string errors) = await Shell.RunAsync(folder.Path, $"port={OwnPorts.Take()}; {line}");
        Assert.Contains(message, errors, StringComparison.Ordinal);
        Assert.Equal(78, code);
    }
}
