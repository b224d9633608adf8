using Paxtor.Foundation.Text;

namespace Paxtor;

/// <summary>The base class for exceptions that report a cluster failure, as opposed to an invalid argument.</summary>
public abstract class PaxtorException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="message">What happened. Credentials are redacted, and invisible characters escaped.</param>
    /// <param name="innerException">The cause, if it is known.</param>
    protected PaxtorException(string message, Exception? innerException = null)
        : base(message is null ? null : Show(Secrets.Redact(message), innerException), innerException) { }

    /// <summary>
    /// Makes an exception with the same content. Each caller that waits for a shared result gets its own exception.
    /// Every throw of one object makes its stack trace longer, so n callers would need time and memory for n² traces.
    /// </summary>
    internal virtual PaxtorException Copy() => (PaxtorException)MemberwiseClone();

    /// <summary>A message that quotes its cause keeps that exception's lines, which a log shows anyway.</summary>
    private static string Show(string message, Exception? cause) =>
        cause is null ? VisibleText.Line(message) : VisibleText.Lines(message);
}
