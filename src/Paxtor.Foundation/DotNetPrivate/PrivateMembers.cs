using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using System.Reflection;
using System.Runtime.CompilerServices;
using Paxtor.Sessions;

namespace Paxtor.Foundation.DotNetPrivate;

/// <summary>
/// Private members of .NET for which there is no public alternative. Only this folder names any. A later .NET may lack
/// them, so each use has an entry in <see cref="FindLosses"/>.
/// </summary>
internal static class PrivateMembers
{
    private static volatile bool lacksSectionRoot;

    /// <summary>Describes what does not work on this runtime.</summary>
    public static IEnumerable<string> FindLosses()
    {
        // Windows has never had it.
        if (!OperatingSystem.IsWindows() && !CanCompleteInline())
            yield return "connections need the thread pool, so a starved pool can cost the node its session";
        if (!TwoStepCancellation.HasSteps)
            yield return "a blocking callback of one Lost token can delay the cancellation of others";
        if (!TaskContinuations.HasFields)
            yield return "call cycles between actors are named only when a call times out";
        if (!Exists(static () => _ = (MessageOf(new IOException()), InnerOf(new IOException()), InnersOf(new()))))
            yield return "exceptions cannot be copied between nodes";
        if (lacksSectionRoot)
            yield return "lists in configuration sections are merged by index, instead of provider by provider";
    }

    public static bool CanCompleteInline()
    {
        using SafeSocketHandle none = new(-1, ownsHandle: false);
        return Exists(() => CompleteInline(none, value: true));
    }

    /// <summary>Makes the operations of a socket complete on .NET's event thread, not on the thread pool.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_PreferInlineCompletions")]
    public static extern void CompleteInline(SafeSocketHandle handle, bool value);

    /// <summary>The text that the constructor got. The property may be overridden, and add to it.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_message")]
    public static extern ref string? MessageOf(Exception exception);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_innerException")]
    public static extern ref Exception? InnerOf(Exception exception);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_innerExceptions")]
    public static extern ref Exception[] InnersOf(AggregateException exception);

    /// <summary>Finds the root in <c>ConfigurationSection</c>, whose package this project does not reference.</summary>
    public static FieldInfo? FindSectionRoot(
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.NonPublicFields)] Type section
    )
    {
        FieldInfo? root = section.GetField("_root", BindingFlags.Instance | BindingFlags.NonPublic);
        lacksSectionRoot = root is null;
        return root;
    }

    /// <summary>Returns whether the runtime has all members that some code uses, by running it.</summary>
    private static bool Exists(Action use)
    {
        try
        {
            use();
            return true;
        }
        catch (MissingMemberException)
        {
            return false;
        }
    }
}
