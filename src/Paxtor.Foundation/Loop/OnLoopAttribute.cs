namespace Paxtor.Foundation.Loop;

/// <summary>
/// Marks code that runs on an <see cref="EventLoop"/>, and must stay there. The build checks that it awaits only other
/// such code, and that no other code awaits it. The architecture page explains why.
/// </summary>
/// <remarks>
/// On a type, the mark covers all members, nested types and derived types. Other threads may call only a member whose
/// comment says so. On a member, the mark also covers the overrides and implementations. On a parameter, it covers the
/// lambda that is passed.
/// </remarks>
[AttributeUsage(
    AttributeTargets.Class
        | AttributeTargets.Struct
        | AttributeTargets.Interface
        | AttributeTargets.Method
        | AttributeTargets.Property
        | AttributeTargets.Parameter
)]
internal sealed class OnLoopAttribute : Attribute;
