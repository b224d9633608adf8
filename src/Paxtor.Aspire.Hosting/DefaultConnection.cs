using Aspire.Hosting.ApplicationModel;

namespace Paxtor.Aspire.Hosting;

/// <summary>
/// Gives a project its only cluster under the name that <c>builder.AddPaxtor()</c> reads, whatever the resource is
/// called. Otherwise the project would silently be a cluster of its own.
/// </summary>
internal static class DefaultConnection
{
    public const string Name = "paxtor";

    private const string Prefix = "ConnectionStrings__";

    /// <summary>Runs once the model is complete, so that the callback follows those of <c>WithReference</c>.</summary>
    public static Task AddToAllAsync(BeforeStartEvent starting, CancellationToken cancellationToken)
    {
        foreach (IResourceWithEnvironment resource in starting.Model.Resources.OfType<IResourceWithEnvironment>())
            resource.Annotations.Add(new EnvironmentCallbackAnnotation(Add));
        return Task.CompletedTask;
    }

    private static void Add(Dictionary<string, object> variables)
    {
        if (variables.Keys.Contains(Prefix + Name, StringComparer.OrdinalIgnoreCase))
            return;
        ConnectionStringReference[] clusters =
        [
            .. variables
                .Where(static v => v.Key.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase))
                .Select(static v => v.Value)
                .OfType<ConnectionStringReference>()
                .Where(static reference => reference.Resource is PaxtorResource)
                .DistinctBy(static reference => reference.Resource),
        ];
        if (clusters is [{ } only])
            variables[Prefix + Name] = only;
    }
}
