namespace Paxtor.Testing;

/// <summary>Thrown when a simulated run violates an invariant, or code has left the simulation's thread.</summary>
public sealed class SimulationException : InvalidOperationException
{
    /// <summary>Creates an exception with a default message.</summary>
    public SimulationException() { }

    /// <summary>Creates an exception with a message.</summary>
    /// <param name="message">The error message.</param>
    public SimulationException(string message)
        : base(message) { }

    /// <summary>Creates an exception with a message and an inner exception.</summary>
    /// <param name="message">The error message.</param>
    /// <param name="innerException">The cause.</param>
    public SimulationException(string message, Exception? innerException)
        : base(message, innerException) { }
}
