using System.Reflection;
using Paxtor.Tests.Processes.Faults;

namespace Paxtor.Tests.Node;

/// <summary>The copy of an error says what the error says.</summary>
public sealed class ErrorCopyTests
{
    private static readonly Exception Cause = new InvalidOperationException("cause");
    private static readonly Pid SomePid = new("a@host", 1, 2);

    private static readonly PaxtorException[] All =
    [
        new AccessDeniedException("message"),
        new CallCycleException("message"),
        new CallFaultedException(new FaultInfo("Some.Exception", "broken"), SomePid, Cause),
        new CallInterruptedException(SomePid, ExitReason.Killed),
        new ContractException("message", Cause),
        new ForeignValueException("key", Cause),
        new LimitReachedException("message"),
        new LockLostException("key", 7, released: true),
        new NameConflictException("message"),
        new NodeUnreachableException("message"),
        new ProcessNotFoundException("message"),
        new ProcessStartException("message", ExitReason.Shutdown, Cause),
        new QuorumChangeException("message"),
        new QuorumUnavailableException("message", Cause),
        new ScheduledJobNotFoundException("message"),
        new StaleTokenException("message", 7, Cause),
        new StateStoreException("message", Cause),
    ];

    [Fact]
    public void Copy_IsAnotherObjectOfTheSameTypeAndContent()
    {
        foreach (PaxtorException error in All)
        {
            PaxtorException copy = error.Copy();
            Assert.NotSame(error, copy);
            Assert.Equal(error.GetType(), copy.GetType());
            Assert.Same(error.InnerException, copy.InnerException);
            foreach (
                PropertyInfo property in error.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance)
            )
                Assert.Equal(property.GetValue(error), property.GetValue(copy));
        }
    }

    [Fact]
    public void Error_SentToAnotherNode_KeepsItsTypeAndContent()
    {
        foreach (PaxtorException error in All)
        {
            Exception sent = ExceptionChainTests.Sent(error);
            Assert.Equal((error.GetType(), error.Message), (sent.GetType(), sent.Message));
            foreach (
                PropertyInfo property in error
                    .GetType()
                    .GetProperties()
                    .Where(p => p.DeclaringType != typeof(Exception))
            )
                Assert.Equal(property.GetValue(error), property.GetValue(sent));
        }
    }

    [Fact]
    public void AllTypes_AreTried()
    {
        IEnumerable<Type> types = typeof(PaxtorException)
            .Assembly.GetTypes()
            .Where(static t => t.IsSubclassOf(typeof(PaxtorException)) && !t.IsAbstract);
        Assert.Equal(types.Select(static t => t.Name).Order(), All.Select(static e => e.GetType().Name).Order());
    }
}
