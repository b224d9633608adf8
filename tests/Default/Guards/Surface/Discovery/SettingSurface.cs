using System.Collections;
using System.Globalization;
using System.Reflection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Paxtor.Etcd;
using Paxtor.PostgreSql;

namespace Paxtor.Surface.Tests.Discovery;

/// <summary>
/// The keys of the configuration, with their defaults and the spellings of their values. A property of the options
/// counts only if the product's own binding changes it.
/// </summary>
internal static class SettingSurface
{
    public static IEnumerable<string> Read() =>
        [
            .. Describe(PaxtorOptions.SectionName, new PaxtorOptions(), BindNode),
            .. Describe(EtcdOptions.SectionName, new EtcdOptions(), configuration =>
                EtcdBinding.Read(configuration.GetSection(EtcdOptions.SectionName))
            ),
            .. Describe(PostgreSqlEngineOptions.SectionName, new PostgreSqlEngineOptions(), configuration =>
                EngineSources.Bind(configuration.GetSection(PostgreSqlEngineOptions.SectionName))
            ),
        ];

    private static PaxtorOptions BindNode(IConfiguration configuration)
    {
        ServiceCollection services = new();
        services.AddPaxtor(configuration.GetSection(PaxtorOptions.SectionName));
        using ServiceProvider provider = services.BuildServiceProvider();
        PaxtorOptions options = new();
        foreach (IConfigureOptions<PaxtorOptions> step in provider.GetServices<IConfigureOptions<PaxtorOptions>>())
            step.Configure(options);
        return options;
    }

    private static IEnumerable<string> Describe(string section, object defaults, Func<IConfiguration, object> bind)
    {
        foreach (PropertyInfo property in defaults.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance))
        {
            string key = $"{section}:{property.Name}";
            Type type = Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;
            object? usual = property.GetValue(defaults);
            string[] samples = SamplesOf(type);
            if (samples.Length == 0 && type.IsClass && usual is not null)
            {
                foreach (string item in Describe(key, usual, c => property.GetValue(bind(c))!))
                    yield return item;
            }

            foreach (string sample in samples)
            {
                IConfiguration configuration = new ConfigurationBuilder()
                    .AddInMemoryCollection([new(key, sample)])
                    .Build();
                if (Text(property.GetValue(bind(configuration))) != sample)
                    continue;
                yield return $"setting {key} = {sample}";
                yield return $"setting {key} default '{Text(usual)}'";
            }
        }
    }

    private static string[] SamplesOf(Type type) =>
        type switch
        {
            { IsEnum: true } => Enum.GetNames(type),
            _ when type == typeof(bool) => [bool.TrueString, bool.FalseString],
            _ when type == typeof(TimeSpan) => ["01:02:03"],
            { IsPrimitive: true } => ["7"],
            _ when type == typeof(string) || type.IsAssignableTo(typeof(IEnumerable)) => ["text"],
            { IsValueType: true } => throw new NotSupportedException(
                $"Add a sample of a {type} to {nameof(SamplesOf)}."
            ),
            _ => [],
        };

    private static string? Text(object? value) =>
        value is IEnumerable<string> list
            ? string.Join(',', list)
            : Convert.ToString(value, CultureInfo.InvariantCulture);
}
