namespace Paxtor;

/// <summary>The base of the exceptions about processes and calls.</summary>
public abstract class ProcessException : PaxtorException
{
    private protected ProcessException(string message, Exception? inner = null)
        : base(message, inner) { }
}
