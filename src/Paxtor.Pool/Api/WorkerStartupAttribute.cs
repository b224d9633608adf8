namespace Paxtor;

/// <summary>Marks the method in the entry assembly that registers services for jobs.</summary>
/// <remarks>
/// The signature must be <c>public static void AnyName(IServiceCollection services)</c>. Each member calls it once,
/// when a job first needs a service. Without this attribute, the <c>ConfigureWorker</c> method of a public class is
/// used.
/// </remarks>
[AttributeUsage(AttributeTargets.Method)]
public sealed class WorkerStartupAttribute : Attribute;
