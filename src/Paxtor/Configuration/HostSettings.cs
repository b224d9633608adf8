using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>
/// What a host does with a node's options after <see cref="ConfigurationBinding"/> and the application's callbacks: it
/// adds the defaults for its kind and environment, and runs the validation.
/// </summary>
internal sealed class HostSettings(
    NodeRegistration node,
    IReadOnlyList<string> nodeSections,
    IHostEnvironment? environment
) : IPostConfigureOptions<PaxtorOptions>, IValidateOptions<PaxtorOptions>
{
    public void PostConfigure(string? name, PaxtorOptions options)
    {
        if (name != node.Name)
            return;
        if (!SettingText.IsSet(options.Application))
            options.Application = environment?.ApplicationName;
        options.IsDevelopment = environment?.IsDevelopment();
        if (environment?.IsDevelopment() == true)
            DevelopmentDefaults.Apply(options, node.Name, environment.ContentRootPath);
    }

    /// <summary>Tests and tools get their defaults only here, after the application's own PostConfigure.</summary>
    public ValidateOptionsResult Validate(string? name, PaxtorOptions options)
    {
        if (name != node.Name)
            return ValidateOptionsResult.Skip;
        if (options.Host == HostKind.DocumentTool)
        {
            IsolateForTool(options);
            return ValidateOptionsResult.Success;
        }

        bool hasCluster = options.Engine is not null || !options.QuorumList.IsBlank;
        if (options.Host == HostKind.Test && !hasCluster)
            Isolate(options, "the defaults for test hosts");

        List<string> errors = SettingErrors.Collect(options, node.Section, nodeSections);
        if (errors.Count == 0)
            return ValidateOptionsResult.Success;
        ValidateOptionsResult failure = ValidateOptionsResult.Fail(errors);
        if (options.Host != HostKind.DatabaseTool)
            return failure;

        // 'dotnet ef' must be able to create a context that injects the node. Only starting the node fails.
        options.Sources.PostponedError = failure.FailureMessage;
        IsolateForTool(options);
        return ValidateOptionsResult.Success;
    }

    /// <summary>Makes the node a cluster by itself, in memory.</summary>
    private static void Isolate(PaxtorOptions options, string source)
    {
        options.ClearDeployment();
        options.QuorumList.Load(new SettingOrigin([PaxtorOptions.SingleQuorum], source));
        options.Durability = DurabilityMode.Memory;
        options.Found = true;
        options.EndsWithItsVoter = true;
    }

    private void IsolateForTool(PaxtorOptions options)
    {
        Isolate(options, "the defaults for design-time tools");
        options.Cluster = node.Name.Length > 0 ? node.Name : "design-time";
        options.Sources.ConnectionKey = null;
        options.Sources.ConnectionWarning = null;
    }
}
