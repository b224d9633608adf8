using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Paxtor.Node;

/// <summary>What has built the application's host. Only <see cref="Application"/> is a real instance.</summary>
internal enum HostKind
{
    Application,

    /// <summary><c>WebApplicationFactory</c> or <c>TestServer</c>, outside of Production.</summary>
    Test,

    /// <summary>A tool that runs the application to write its OpenAPI document.</summary>
    DocumentTool,

    /// <summary>A tool of EF Core, which creates a context with its dependencies, and never starts the host.</summary>
    DatabaseTool,
}

/// <summary>Recognizes tools and tests by the names of their assemblies, since they set no flag.</summary>
internal static class HostKinds
{
    public static HostKind Of(IServiceCollection services, IHostEnvironment? environment)
    {
        string? program = Assembly.GetEntryAssembly()?.GetName().Name;
        if (program is "GetDocument.Insider" or "dotnet-swagger" or "NSwag.AspNetCore.Launcher" or "dotnet-nswag")
            return HostKind.DocumentTool;
        if (program is "ef" or "efbundle")
            return HostKind.DatabaseTool;
        if (environment?.IsProduction() != false || !services.Any(static d => d.ServiceType.Name == "IServer"))
            return HostKind.Application;
        // A factory that uses Kestrel registers nothing of its own.
        bool isTest =
            services.Any(static d => d.ImplementationType?.Namespace == "Microsoft.AspNetCore.TestHost")
            || (program != environment.ApplicationName && IsLoaded("Microsoft.AspNetCore.Mvc.Testing"));
        return isTest ? HostKind.Test : HostKind.Application;
    }

    private static bool IsLoaded(string name) =>
        Array.Exists(AppDomain.CurrentDomain.GetAssemblies(), a => a.GetName().Name == name);
}
