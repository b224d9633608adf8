namespace Paxtor;

/// <summary>
/// Marks a constructor parameter of an actor class as a start argument, which comes from the virtual actor's key or
/// from <see cref="ProcessSpec.For"/>. All other parameters are injected.
/// </summary>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class StartArgumentAttribute : Attribute;
