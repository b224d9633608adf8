namespace Paxtor;

/// <summary>Marks a method that the pool's master and attached nodes may run for other members.</summary>
/// <remarks>
/// <para>Workers, and nodes attached with <c>acceptCode: true</c>, run any method, so unmarked jobs are placed on them.
/// A master also runs any job that its own program starts.</para>
/// <para>Any member can call the method with any arguments, so validate them as in a public web API. A caller can also
/// send a value for an argument that your program takes from <see cref="JobContext.Service{T}"/>.</para>
/// <para>The attribute applies to static methods, and to methods of a service that is resolved by the method's
/// declaring type. Generic methods, methods of generic types and methods of objects sent with the job are still
/// rejected, because they would let the caller choose which code runs.</para>
/// </remarks>
[AttributeUsage(AttributeTargets.Method)]
public sealed class PoolJobAttribute : Attribute;
