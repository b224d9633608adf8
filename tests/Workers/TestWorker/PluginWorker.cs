using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;

namespace Paxtor.Workers;

// A host of plug-ins: own|all|shared|beside|twin QUORUM FOLDER. Twice, it loads this assembly into a collectible
// context, runs Plugin and unloads it. The context has its own Paxtor, Microsoft.Extensions too, the host's Paxtor,
// that of a host with a running node, or its own in such a host. It exits once no context or thread of Paxtor is left.
internal static class PluginWorker
{
    public static async Task RunAsync(string[] args)
    {
        using MeterListener meters = new() { InstrumentPublished = static (i, l) => l.EnableMeasurementEvents(i) };
        meters.Start();
        using ActivityListener spans = new()
        {
            ShouldListenTo = static _ => true,
            Sample = static (ref _) => ActivitySamplingResult.AllData,
        };
        ActivitySource.AddActivityListener(spans);
        PaxtorNode? beside = args[0] is "beside" or "twin"
            ? await PaxtorNode.StartAsync(new() { Quorum = { "single" }, Durability = DurabilityMode.Memory })
            : null;
        WeakReference[] contexts = [Run(args), Run(args)];
        Console.WriteLine("DISPOSED");
        await Tests.Wait.UntilAsync(() =>
        {
            GC.Collect();
            GC.WaitForPendingFinalizers();
            return !contexts.Any(static c => c.IsAlive);
        });
        Console.WriteLine("UNLOADED");
        if (beside is not null)
            await beside.DisposeAsync();
        await Tests.Wait.UntilAsync(static () => Threads() is [], static () => string.Concat(Threads()));
        Console.WriteLine("NO THREADS");
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference Run(string[] args)
    {
        Context context = new(args[0]);
        Type plugin = context.LoadFromAssemblyPath(typeof(Plugin).Assembly.Location).GetType(typeof(Plugin).FullName!)!;
        ((Task)plugin.GetMethod(nameof(Plugin.RunAsync))!.Invoke(null, [args[1], args[2]])!).Wait();
        context.Unload();
        return new WeakReference(context, trackResurrection: true);
    }

    private static string[] Threads()
    {
        try
        {
            return
            [
                .. Directory
                    .GetDirectories("/proc/self/task")
                    .Select(static task => File.ReadAllText($"{task}/comm"))
                    .Where(static name => name.StartsWith("paxtor", StringComparison.OrdinalIgnoreCase)),
            ];
        }
        catch (IOException)
        {
            return ["a thread that is exiting"];
        }
    }

    private sealed class Context(string layout) : AssemblyLoadContext(isCollectible: true)
    {
        protected override Assembly? Load(AssemblyName assemblyName) =>
            (layout, assemblyName.Name!.Split('.'))
                is
                    ("own" or "all" or "twin", ["Paxtor", ..])
                    or
                    ("all", ["Microsoft", "Extensions", ..])
                ? LoadFromAssemblyPath(Default.LoadFromAssemblyName(assemblyName).Location)
                : null;
    }
}
