using Microsoft.Extensions.DependencyInjection;
using Paxtor.Pool.Attaching;

namespace Paxtor;

/// <summary>Lets pools attach nodes of an application's cluster.</summary>
public static class PoolMemberExtensions
{
    /// <summary>
    /// Allows a pool master in the same cluster to attach this application's node with <see cref="IPool.AttachAsync"/>.
    /// </summary>
    /// <param name="services">The application's services. <c>AddPaxtor</c> must be called as well.</param>
    /// <param name="acceptCode">
    /// Whether the node runs any code that a pool member sends, with the privileges of the application's process. Every
    /// cluster member that may start actors can then run code on it. The default is false: the node runs only
    /// <see cref="PoolJobAttribute"/> methods of its own build.
    /// </param>
    public static IServiceCollection AddPaxtorPoolMember(this IServiceCollection services, bool acceptCode = false) =>
        acceptCode ? services.AddProcess<CodeAcceptingMember>() : services.AddProcess<AttachedMember>();

    /// <summary>Allows the master of a pool to attach a node that is started without a host.</summary>
    /// <param name="options">The node's settings.</param>
    /// <param name="acceptCode">See <see cref="AddPaxtorPoolMember"/>.</param>
    public static PaxtorOptions AddPoolMember(this PaxtorOptions options, bool acceptCode = false)
    {
        ArgumentNullException.ThrowIfNull(options);
        if (acceptCode)
            options.Processes.Add<CodeAcceptingMember>();
        else
            options.Processes.Add<AttachedMember>();
        return options;
    }
}
