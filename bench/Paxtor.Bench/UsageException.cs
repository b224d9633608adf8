namespace Paxtor.Bench;

/// <summary>The command line is wrong. The message says what is valid.</summary>
internal sealed class UsageException(string message) : Exception(message)
{
    public const int ExitCode = 64;
}
