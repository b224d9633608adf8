using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Hosting;
using Paxtor.Node;

namespace Paxtor.Etcd;

/// <summary>
/// Makes etcd the engine of a node. The settings come from code or from a section of the configuration.
/// </summary>
internal sealed class EtcdEngine : StoreEngine
{
    private readonly Func<EtcdOptions> read;

    /// <summary>Makes the engine with settings from code.</summary>
    public EtcdEngine(EtcdOptions options)
    {
        Setting = EtcdOptions.SectionName;
        read = () => options;
    }

    /// <summary>
    /// Makes the engine with the settings of a section, which is read when the node checks its settings. A connection
    /// string finds this constructor by the name of the class.
    /// </summary>
    public EtcdEngine(IConfigurationSection section)
    {
        Setting = section.Path;
        read = () => EtcdBinding.Read(section);
    }

    public override string Name => "etcd";

    internal override string Setting { get; }

    internal override void Check(string cluster) => Read(cluster, TimeSpan.Zero);

    internal override ICoordinationStore CreateStore(StoreEngineContext context)
    {
        ILogger logger = context.LoggerFactory.CreateLogger("Paxtor.Etcd");
        EtcdStore store = new(
            context.Loop,
            Read(context.Cluster, context.RequestTimeout, logger),
            logger,
            context.Node is { } node ? node.LoseSession : null
        );
        context.Node?.Shutdown.Add(StopPhase.Close, store.Disconnect);
        return store;
    }

    internal override ulong IdOf(ICoordinationStore store) => ((EtcdStore)store).Id;

    internal override SettingOrigin ReadServers() => read().EndpointList.FindOrigin();

    private EtcdSettings Read(string cluster, TimeSpan requestTimeout, ILogger? logger = null)
    {
        EtcdOptions options = read();
        try
        {
            return EtcdSettings.Read(options, cluster, requestTimeout, logger);
        }
        catch (PaxtorConfigurationException e) when (Setting != EtcdOptions.SectionName)
        {
            // The messages name the default section.
            throw new PaxtorConfigurationException(
                e.Message.Replace(EtcdOptions.SectionName, Setting, StringComparison.Ordinal),
                e
            );
        }
    }
}

/// <summary>Reads the settings of the engine from a section of the configuration.</summary>
internal static class EtcdBinding
{
    /// <summary>Reads a section.</summary>
    /// <exception cref="PaxtorConfigurationException">
    /// The section is missing, or it holds an unknown setting or a wrong value.
    /// </exception>
    public static EtcdOptions Read(IConfigurationSection section)
    {
        if (!section.Exists())
            throw new PaxtorConfigurationException(
                $"The section {section.Path} is missing. Set {section.Path}:Endpoints to the client URLs of etcd's members."
            );
        EtcdOptions options = new();
        SettingFindings findings = new();
        SettingBinder binder = new(findings);
        binder.Bind(section, options);
        binder.Bind(section.GetSection(nameof(EtcdOptions.Limits)), options.Limits);
        findings.ThrowIfInvalid();
        return options;
    }
}
