using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Paxtor;

/// <summary>Checks invariants, in release builds too. On the loop, a broken one stops the node.</summary>
internal static class Invariants
{
    public static void Assert(
        [DoesNotReturnIf(false)] bool holds,
        [CallerArgumentExpression(nameof(holds))] string invariant = ""
    )
    {
        if (!holds)
            throw Broken(invariant);
    }

    private static InvalidOperationException Broken(string invariant) =>
        new($"An invariant of Paxtor is broken: {invariant}.");
}
