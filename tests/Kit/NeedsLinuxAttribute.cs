using System.Reflection;
using Xunit.v3;

namespace Paxtor.Tests;

/// <summary>Skips a test, or all tests of a class, on macOS and Windows. The class's constructor still runs.</summary>
/// <param name="need">What they need of Linux, such as <c>/proc</c>.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class NeedsLinuxAttribute(string need) : BeforeAfterTestAttribute
{
    public override void Before(MethodInfo methodUnderTest, IXunitTest test) => Linux.Require(need);
}
