using Xunit.v3;

namespace Paxtor.Tests;

/// <summary>
/// Gives <see cref="TestOptions.StallAllowance"/> to every real node of a test program, and of the programs that
/// inherit its environment. A test that waits for a real deadline, or shows that something outlasts it, must opt out
/// with <see cref="Deadlines.Hasty"/> or <see cref="ChildProcess.Hasty"/>.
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
