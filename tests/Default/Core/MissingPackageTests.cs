using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Paxtor.Core.Tests;

/// <summary>This program, unlike that of the other hosting tests, has no package of another engine.</summary>
public sealed class MissingPackageTests
{
    [Fact]
    public void ConnectionStringForEtcd_NamesThePackage()
    {
        using TempFolder root = new();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(
            new HostApplicationBuilderSettings { EnvironmentName = "Development", ContentRootPath = root.Path }
        );
        builder.Configuration["ConnectionStrings:paxtor"] = "Etcd:Endpoints=http://localhost:1";
        using IHost host = builder.AddPaxtor().Build();
        IOptions<PaxtorOptions> options = host.Services.GetRequiredService<IOptions<PaxtorOptions>>();

        string message = Assert.Throws<OptionsValidationException>(() => options.Value).Message;

        Assert.Contains("ConnectionStrings:paxtor", message, StringComparison.Ordinal);
        Assert.Contains("Add the package Paxtor.Etcd", message, StringComparison.Ordinal);
    }
}
