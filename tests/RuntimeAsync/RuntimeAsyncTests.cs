using System.Reflection;

namespace Paxtor.Tests.Processes;

/// <summary>A compiler ignores a feature flag that it does not know, and the other tests would still pass.</summary>
public sealed class RuntimeAsyncTests
{
    [Theory]
    [InlineData(nameof(Probe.EchoAsync))]
    [InlineData(nameof(Probe.SlowAddAsync))]
    public void AnActorsMethod_IsRuntimeAsync(string method) =>
        Assert.True(typeof(Probe).GetMethod(method)!.MethodImplementationFlags.HasFlag(MethodImplAttributes.Async));
}
