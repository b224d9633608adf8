using Xunit.v3;

namespace Paxtor.Tests;

/// <summary>
/// Gives <see cref="TestOptions.StallAllowance"/> to every node of a test program and of the programs that it starts. A
/// test that waits for a real deadline opts out with <see cref="Deadlines.Hasty"/> or <see cref="ChildProcess.Hasty"/>.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly)]
public sealed class AllowStallsAttribute : Attribute, IAssemblyFixtureAttribute
{
    public Type AssemblyFixtureType => typeof(Fixture);

    /// <summary>xUnit creates it before the first test.</summary>
    public sealed class Fixture
    {
        public Fixture() =>
            Environment.SetEnvironmentVariable(TestOptions.StallVariable, $"{TestOptions.StallAllowance.TotalSeconds}");
    }
}
