namespace Paxtor.Foundation;

/// <summary>
/// A member that is added to a released interface or abstract class needs a default body, so that applications' own
/// implementations still compile.
/// </summary>
internal static class DefaultMember
{
    /// <summary>The error of a default body that cannot do its work through the other members.</summary>
    public static NotSupportedException NotSupported(object implementation, string member) =>
        new($"{implementation.GetType()} does not implement {member}. Add that member to the class.");
}
