using System.Reflection;
using Paxtor.Pool.Members;

namespace Paxtor.Pool.Code;

/// <summary>
/// The code of the master's application, on a member that takes its code from there. All files are fetched before the
/// first job runs.
/// </summary>
/// <param name="node">The member's node.</param>
/// <param name="cache">Keeps the files.</param>
/// <param name="localCode">The code of the member's own program. It is preferred if it is the same build.</param>
internal sealed class ShippedCode(PoolNode node, CodeCache cache, LocalCode localCode) : CodeSource
{
    private static readonly TimeSpan Again = TimeSpan.FromMilliseconds(200);
    private readonly Lock gate = new();
    private Task<CodeContext>? bringing;
    private volatile CodeContext? context;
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

    /// <summary>Returns the reason why an application cannot run here. Null if it can.</summary>
    public static string? Misfit(CodeManifest manifest, Version runtime, string platform)
    {
        if (manifest.Runtime.Major != runtime.Major)
            return $"The master runs on .NET {manifest.Runtime}, but this member runs on .NET {runtime}: both "
                + "need the same major version.";
        if (manifest.Platform == platform)
            return null;
        CodeFile? assembly = manifest.Files.FirstOrDefault(f =>
            f.Kind == CodeFileKind.Assembly && f.Platform.Length > 0 && !Fits(f.Platform, platform)
        );
        if (assembly is not null)
            return $"{assembly.Path} targets {assembly.Platform}, which matches the master's platform "
                + $"({manifest.Platform}), but this member runs on {platform}.";
        CodeFile? native = manifest.Files.FirstOrDefault(f =>
            f.Kind == CodeFileKind.Native
            && Fits(f.Platform, manifest.Platform)
            && !manifest.Files.Any(o =>
                o.Kind == CodeFileKind.Native && Fits(o.Platform, platform) && Plain(o) == Plain(f)
            )
        );
        return native is null
            ? null
            : $"The application's native file {native.Path} targets {native.Platform}, and there is none for this "
                + $"member's platform, {platform}. Add it to the application for both platforms.";
    }

    // linux-x64 accepts files for linux-x64, linux and unix.
    internal static bool Fits(string file, string platform)
    {
        string system = platform[..platform.LastIndexOf('-')];
        return file.Length == 0
            || file == platform
            || file == system
            || (file == "unix" && system != "win")
            || (system == "linux-musl" && file == "linux");
    }

    // The name of a library without the prefix and the extension of a platform.
    private static string Plain(CodeFile file)
    {
        string name = Path.GetFileName(file.Path);
        name = name.StartsWith("lib", StringComparison.Ordinal) ? name[3..] : name;
        return name.Split('.')[0];
    }

    private async Task<CodeContext> BringAsync()
    {
        while (true)
        {
            try
            {
                ApplicationFiles fetched = await ApplicationFiles
                    .FetchAsync(node, cache, FilesForThisHost)
                    .ConfigureAwait(false);
                entry = fetched.Manifest.Entry;
                return context = new CodeContext($"code of {node.Master}", fetched.Files);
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
            catch (Exception e)
                when (e is ProcessException or TimeoutException or IOException or UnauthorizedAccessException)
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
            : [.. manifest.Files.Where(f => Fits(f.Platform, platform))];
    }
}
