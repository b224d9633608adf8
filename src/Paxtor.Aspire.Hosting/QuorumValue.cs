using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Paxtor.Aspire.Hosting;

/// <summary>The voter list in the connection string. It is known once the AppHost has chosen the ports.</summary>
internal sealed class QuorumValue(string resource) : IValueProvider, IManifestExpressionProvider
{
    private readonly TaskCompletionSource<string> voters = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public string ValueExpression => $"{{{resource}.quorum}}";

    public void Set(string value) => voters.TrySetResult(value);

    public async ValueTask<string?> GetValueAsync(CancellationToken cancellationToken = default) =>
        await voters.Task.WaitAsync(cancellationToken).ConfigureAwait(false);

    /// <exception cref="DistributedApplicationException">A container asks for it.</exception>
    public ValueTask<string?> GetValueAsync(
        ValueProviderContext context,
        CancellationToken cancellationToken = default
    ) =>
        context.Caller is { } caller && caller.IsContainer()
            ? throw new DistributedApplicationException(
                $"The container '{caller.Name}' cannot join the Paxtor cluster '{resource}', whose nodes call each "
                    + "other on the host's loopback address. Run it as a project or executable, or run the "
                    + "voters in containers too and pass their connection string with AddConnectionString."
            )
            : GetValueAsync(cancellationToken);
}
