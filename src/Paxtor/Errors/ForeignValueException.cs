namespace Paxtor;

/// <summary>The exception thrown when one of Paxtor's store keys holds a value that Paxtor did not write.</summary>
/// <remarks>
/// Another program uses the same store and prefix. Remove the key, and give that program a different prefix.
/// </remarks>
public sealed class ForeignValueException : PaxtorException
{
    internal ForeignValueException(string key, Exception reason)
        : base(
            $"The store key {key} is in the key range of Paxtor, but its value cannot be read: {reason.Message}. If "
                + "another program wrote it, remove the key and give that program a different prefix.",
            reason
        ) { }

    internal ForeignValueException(string message)
        : base(message) { }

    private ForeignValueException(ForeignValueException original)
        : base(original.Message, original.InnerException) { }

    internal override PaxtorException Copy() => new ForeignValueException(this);
}
