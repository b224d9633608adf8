namespace Paxtor;

/// <summary>
/// Marks a constructor parameter of a process class as a start argument, whose value is given to
/// <see cref="ProcessSpec.For"/>. All other parameters are injected.
/// </summary>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class StartArgumentAttribute : Attribute;
