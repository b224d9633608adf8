using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Paxtor.Hosting;

/// <summary>Finds a node's section in the configuration of a whole application.</summary>
internal static class ApplicationConfiguration
{
    /// <summary>Top-level keys from a settings file, a host and the environment. None is a setting of a node.</summary>
    private static readonly string[] TypicalKeys = ["Logging", "ConnectionStrings", "contentRoot", "PATH"];

    /// <summary>Returns the section's path for the name given to <c>AddPaxtor</c>, which may be empty.</summary>
    public static string PathOf(string name) =>
        name.Length > 0 ? ConfigurationPath.Combine(PaxtorOptions.SectionName, name) : PaxtorOptions.SectionName;

    /// <summary>Returns the registered configuration. Without a host, there may be none.</summary>
    public static IConfiguration Of(IServiceProvider services) =>
        services.GetService<IConfiguration>() ?? new ConfigurationRoot([]);

    public static IConfigurationSection SectionOf(IServiceProvider services, string name) =>
        Of(services).GetSection(PathOf(name));

    /// <summary>
    /// Tells an application's configuration from a section, and from a file that has the settings at its top level.
    /// The application's may have a key such as <c>Name</c> too, from an unrelated variable.
    /// </summary>
    public static bool IsWhole(IConfiguration configuration)
    {
        if (configuration is IConfigurationSection)
            return false;
        HashSet<string> keys = new(
            configuration.GetChildren().Select(static c => c.Key),
            StringComparer.OrdinalIgnoreCase
        );
        if (keys.Overlaps(TypicalKeys))
            return true;
        return keys.Contains(PaxtorOptions.SectionName) && !keys.Overlaps(SettingNames.Of<PaxtorOptions>());
    }
}
