namespace Paxtor.Cli.Commands;

/// <summary>A key from the command line.</summary>
/// <param name="Key">The key. Words are texts in it.</param>
/// <param name="IsExact">Whether the user has given its types too, with <c>--value</c>.</param>
internal readonly record struct GivenKey(LockKey Key, bool IsExact);
