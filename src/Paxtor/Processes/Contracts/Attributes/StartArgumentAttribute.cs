namespace Paxtor;

/// <summary>
/// Marks a constructor parameter of an actor class as a start argument, which comes from the virtual actor's key or
/// from <see cref="ProcessSpec.For"/>. All other parameters are injected.
/// </summary>
/// <remarks>
/// Start arguments are limited to 16 MiB. Those of a virtual actor that starts on the caller's node may take an eighth
/// of the free heap, with a warning.
/// </remarks>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class StartArgumentAttribute : Attribute;
