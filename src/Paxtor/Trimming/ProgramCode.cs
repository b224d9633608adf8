using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Paxtor.Trimming;

/// <summary>Tells what reflection can do in this program. The trimmer replaces both properties by false.</summary>
#pragma warning disable IL4000 // The analyzer knows no other guard for trimming that these could return.
internal static class ProgramCode
{
    /// <summary>Whether the program has all its members. False if it is trimmed or native.</summary>
    [FeatureGuard(typeof(RequiresUnreferencedCodeAttribute))]
    public static bool IsUntrimmed => true;

    /// <summary>
    /// Whether code may also be read and emitted. False too while a program with <c>PublishAot</c> runs unpublished, as
    /// under <c>dotnet run app.cs</c>, so that it behaves as it will once published.
    /// </summary>
    [FeatureGuard(typeof(RequiresUnreferencedCodeAttribute))]
    [FeatureGuard(typeof(RequiresDynamicCodeAttribute))]
    public static bool IsDynamic => IsUntrimmed && RuntimeFeature.IsDynamicCodeSupported;
}
#pragma warning restore IL4000
