using System.Globalization;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Paxtor.Pool.Code;
using Paxtor.Pool.Globalization;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// The services for a member's jobs, as <c>ConfigureWorker</c> of the application registers them. They are created when
/// the first job needs them.
/// </summary>
/// <param name="code">Finds the application.</param>
internal sealed class WorkerServices(CodeSource code) : IAsyncDisposable
{
    private const string MethodName = "ConfigureWorker";
    private readonly Lock gate = new();
    private readonly Cultures cultures = new(CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture);
    private ServiceProvider? provider;

    public IServiceProvider Provider
    {
        get
        {
            lock (gate)
                return provider ??= Make();
        }
    }

    public async ValueTask DisposeAsync()
    {
        ServiceProvider? made;
        lock (gate)
            made = provider;
        if (made is not null)
            await made.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Finds the method that registers the services of jobs. Null if there is none.</summary>
    /// <exception cref="PoolException">There are several methods, or the method has another signature.</exception>
    public static MethodInfo? FindStartup(Assembly entry)
    {
        MethodInfo[] found = StaticMethods(entry.GetTypes(), static m =>
            m.IsDefined(typeof(WorkerStartupAttribute), inherit: false)
        );
        if (found.Length == 0)
            found = StaticMethods(entry.GetExportedTypes(), static m => m.Name == MethodName);
        if (found.Length == 0)
            return null;
        if (found.Length > 1)
            throw new PoolException(
                $"{entry.GetName().Name} has several methods that could register the services of jobs ({string.Join(", ", found.Select(static m => $"{m.DeclaringType!.Name}.{m.Name}"))}): mark one with [WorkerStartup]."
            );
        ParameterInfo[] parameters = found[0].GetParameters();
        return
            parameters.Length == 1
            && parameters[0].ParameterType == typeof(IServiceCollection)
            && found[0].ReturnType == typeof(void)
            && !found[0].ContainsGenericParameters
            ? found[0]
            : throw new PoolException(
                $"{found[0].DeclaringType!.Name}.{found[0].Name} must have this signature: public static void "
                    + $"{found[0].Name}(IServiceCollection services)."
            );
    }

    private static MethodInfo[] StaticMethods(Type[] types, Func<MethodInfo, bool> where) =>
        [
            .. types
                .SelectMany(static t =>
                    t.GetMethods(BindingFlags.Public | BindingFlags.Static | BindingFlags.DeclaredOnly)
                )
                .Where(where),
        ];

    private ServiceProvider Make()
    {
        ServiceCollection services = new();
        if (code.Entry is { } entry && FindStartup(entry) is { } startup)
            Configure(startup.CreateDelegate<Action<IServiceCollection>>(), services);
        return services.BuildServiceProvider();
    }

    /// <summary>
    /// Runs the start-up code. It belongs to the member, so neither it nor the timers and threads that it starts get
    /// the culture or the output of the job that happens to be the first.
    /// </summary>
    private void Configure(Action<IServiceCollection> startup, ServiceCollection services)
    {
        JobContext? job = JobContext.Current;
        Cultures ofJob = new(CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture);
        try
        {
            JobContext.Current = job?.ForStartup();
            cultures.Enter();
            startup(services);
        }
        finally
        {
            JobContext.Current = job;
            ofJob.Enter();
        }
    }
}
