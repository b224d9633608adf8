using System.Reflection;
using Paxtor.Pool.Members;
using Paxtor.Pool.Programs;

namespace Paxtor.Pool.Code;

/// <summary>
/// The code of the master's application, on a member that takes its code from there. All files are fetched before the
/// first job runs.
/// </summary>
/// <param name="node">The member's node.</param>
/// <param name="cache">Keeps the files.</param>
/// <param name="localCode">The code of the member's own program. It is preferred if it is the same build.</param>
/// <param name="ownsProcess">Whether the application becomes the program of this process.</param>
internal sealed class ShippedCode(PoolNode node, CodeCache cache, LocalCode localCode, bool ownsProcess = false)
    : CodeSource
{
    private static readonly TimeSpan Again = TimeSpan.FromMilliseconds(200);
    private readonly Lock gate = new();
    private Task<CodeContext>? bringing;
    private volatile CodeContext? context;
    private PlatformFiles? files;
    private string entry = "";

    public override bool IsReady => context is not null;

    public override Assembly? Entry => entry.Length == 0 ? null : Context.LoadFromAssemblyName(new AssemblyName(entry));

    private CodeContext Context =>
        context ?? throw new InvalidOperationException("The master's code was requested before it had arrived.");

    public override async ValueTask PrepareAsync(CancellationToken cancellationToken)
    {
        Task<CodeContext> task;
        lock (gate)
        {
            // After a failure, the next job tries again.
            if (bringing is null || bringing.IsFaulted || bringing.IsCanceled)
                bringing = BringAsync();
            task = bringing;
        }

        await task.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    public override Assembly Find(string name, Guid version)
    {
        if (!Context.Has(name) || localCode.TryFind(name, version) is { } same && version != default)
            return localCode.Find(name, version);
        Assembly found = Context.LoadFromAssemblyName(new AssemblyName(name));
        return version == default || found.ManifestModule.ModuleVersionId == version
            ? found
            : throw new JobCodeException(
                $"The master runs a different build of {name} than the one in its directory. Restart the pool."
            );
    }

    // The runtime's message has the name in its first quotes.
    public override string? Explain(DllNotFoundException error) =>
        error.Message.Split('\'') is [_, var library, ..] ? files?.WhyMissing(library) : null;

    /// <summary>Returns the reason why an application cannot run here. Null if it can.</summary>
    public static string? Misfit(CodeManifest manifest, Version runtime, string platform)
    {
        if (manifest.Runtime.Major != runtime.Major)
            return $"The master runs on .NET {manifest.Runtime}, but this member runs on .NET {runtime}: both "
                + "need the same major version.";
        return new PlatformFiles(manifest, platform).Misfit();
    }

    /// <summary>Keeps a worker that could run no job from joining, so that the start reports its host.</summary>
    /// <exception cref="JobCodeException">The application cannot run here.</exception>
    public static async Task CheckAsync(PoolNode node)
    {
        while (true)
        {
            try
            {
                _ = FilesForThisHost(await CodeFetcher.SourceOf(node).GetManifestAsync().ConfigureAwait(false));
                return;
            }
            catch (Exception e) when (e is NodeUnreachableException or ProcessNotFoundException)
            {
                // The master is still starting. If it gives this worker up, the watchdog ends it.
                await Task.Delay(Again, node.Time).ConfigureAwait(false);
            }
        }
    }

    private async Task<CodeContext> BringAsync()
    {
        while (true)
        {
            try
            {
                ApplicationFiles fetched = await CodeFetcher
                    .FetchAsync(node, cache, FilesForThisHost)
                    .ConfigureAwait(false);
                entry = fetched.Manifest.Entry;
                files = new PlatformFiles(fetched.Manifest, ApplicationFiles.PlatformOfThisProcess);
                CodeContext made = new($"code of {node.Master}", fetched.Files);
                if (ownsProcess)
                    made.BecomeProgram(entry);
                return context = made;
            }
            catch (Exception e)
                when (node.Limits.MasterFailover
                    && e is CallInterruptedException or NodeUnreachableException or ProcessNotFoundException
                )
            {
                // The next master has the code, too. If there is none, this process ends soon.
                await Task.Delay(Again, node.Time).ConfigureAwait(false);
            }
            catch (CallFaultedException e)
            {
                throw new JobCodeException($"The master's code could not be fetched: {e.Fault.Message}", e);
            }
            catch (Exception e) when (e is ProcessException or TimeoutException)
            {
                throw new JobCodeException($"The master's code could not be fetched: {e.Message}", e);
            }
        }
    }

    private static CodeFile[] FilesForThisHost(CodeManifest manifest)
    {
        string platform = ApplicationFiles.PlatformOfThisProcess;
        return Misfit(manifest, Environment.Version, platform) is { } misfit
            ? throw new JobCodeException(misfit)
            : new PlatformFiles(manifest, platform).Chosen;
    }
}
