namespace Paxtor.Pool.Workers;

/// <summary>A program that runs a command on another host. Two are equal if they run the same words.</summary>
/// <param name="Program">The program.</param>
/// <param name="Arguments">Its arguments before the host and the command.</param>
internal sealed record RemoteShell(string Program, IReadOnlyList<string> Arguments)
{
    /// <summary>What messages call it.</summary>
    public string Name { get; init; } = Program;

    /// <summary>Whether it is ssh, or is named like a wrapper of it, and so takes the option <c>-R</c>.</summary>
    public bool IsSsh =>
        Path.GetFileName(Name).Contains("ssh", StringComparison.OrdinalIgnoreCase)
        || Arguments.Any(static word => Path.GetFileNameWithoutExtension(word) == "ssh");

    public bool Equals(RemoteShell? other) =>
        Program == other?.Program && Arguments.SequenceEqual(other.Arguments, StringComparer.Ordinal);

    public override int GetHashCode() => StringComparer.Ordinal.GetHashCode(string.Join(' ', [Program, .. Arguments]));
}
