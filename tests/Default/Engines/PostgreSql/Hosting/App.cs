using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Paxtor.Node;

namespace Paxtor.PostgreSql.Tests.Hosting;

/// <summary>Makes hosts as applications do.</summary>
internal static class App
{
    public const string Own = "ConnectionStrings:paxtor";
    public const string InSection = "Paxtor:PostgreSql:ConnectionString";
    public const string Password = "hunter2";

    /// <summary>A database that does not exist, for tests that start no node.</summary>
    public const string Shop = $"Host=127.0.0.1;Port=1;Database=shop;Username=me;Password={Password}";

    public const string Other = $"Host=127.0.0.1;Port=1;Database=other;Username=me;Password={Password}";

    public static HostApplicationBuilder Builder(params (string Key, string? Value)[] settings) =>
        BuilderIn("Production", settings);

    public static HostApplicationBuilder BuilderIn(string environment, params (string Key, string? Value)[] settings)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(
            new HostApplicationBuilderSettings { EnvironmentName = environment }
        );
        builder.Configuration.AddInMemoryCollection(settings.Select(static s => KeyValuePair.Create(s.Key, s.Value)));
        builder.Services.AddSingleton<TestLog>();
        builder.Services.AddSingleton<ILoggerFactory>(static s => s.GetRequiredService<TestLog>());
        return builder;
    }

    public static void WriteSecret(string file, string text)
    {
        File.WriteAllText(file, text);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    /// <summary>Returns the checked settings of a node, without starting it.</summary>
    public static NodeSettings Settings(this HostApplicationBuilder builder, string node = "")
    {
        using IHost host = builder.Build();
        return NodeSettings.Read(host.Services.GetRequiredService<IOptionsMonitor<PaxtorOptions>>().Get(node));
    }

    /// <summary>Returns why the host does not start, and checks that the error does not show the password.</summary>
    public static string Error(this HostApplicationBuilder builder, string node = "")
    {
        OptionsValidationException error = Assert.Throws<OptionsValidationException>(() => builder.Settings(node));
        Assert.DoesNotContain(Password, error.ToString(), StringComparison.OrdinalIgnoreCase);
        return error.Message;
    }
}
