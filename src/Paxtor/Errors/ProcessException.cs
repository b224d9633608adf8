namespace Paxtor;

/// <summary>The base class for exceptions about actors and calls to them.</summary>
public abstract class ProcessException : PaxtorException
{
    private protected ProcessException(string message, Exception? inner = null)
        : base(message, inner) { }
}
