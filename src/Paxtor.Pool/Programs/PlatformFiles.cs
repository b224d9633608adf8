namespace Paxtor.Pool.Programs;

/// <summary>Chooses the files of the master's application for the platform of a member.</summary>
/// <param name="manifest">All files.</param>
/// <param name="platform">The member's runtime identifier.</param>
internal sealed class PlatformFiles(CodeManifest manifest, string platform)
{
    private const string Remedy =
        "Build or publish the program without a runtime identifier (-r), so that it has the files for all platforms.";

    /// <summary>The files that the program would use if it were started on that platform.</summary>
    public CodeFile[] Chosen =>
        [
            .. Assemblies,
            .. Natives,
            .. manifest.Files.Where(static f => f.Kind is CodeFileKind.Satellite or CodeFileKind.Symbols),
        ];

    private IEnumerable<CodeFile> Assemblies =>
        manifest.Platform == platform
            ? manifest.Files.Where(static f => f.Kind == CodeFileKind.Assembly)
            : manifest
                .Files.Where(static f => f.IsAssembly)
                .GroupBy(static f => f.Name, StringComparer.OrdinalIgnoreCase)
                .Select(builds => RuntimeIds.Choose(builds, static f => f.Platform, platform))
                .OfType<CodeFile>();

    private IEnumerable<CodeFile> Natives => NativesFor(platform);

    /// <summary>Returns the reason why the application cannot run there, with the remedy. Null if it can.</summary>
    public string? Misfit()
    {
        if (manifest.Platform == platform)
            return null;
        if (manifest.NeedsProcessor && RuntimeIds.ProcessorOf(manifest.Platform) != RuntimeIds.ProcessorOf(platform))
            return $"{manifest.Entry} was compiled for {manifest.Platform} only, but this member runs on {platform}. "
                + (manifest.IsPortable ? "Set its PlatformTarget to AnyCPU." : Remedy);

        // A portable program may have files that only one system needs, such as SqlClient's SNI for Windows.
        if (manifest.IsPortable && RuntimeIds.SystemOf(manifest.Platform) != RuntimeIds.SystemOf(platform))
            return null;
        string remedy = manifest.IsPortable ? "Add it to the application for both platforms." : Remedy;
        CodeFile? assembly = manifest
            .Files.Where(static f => f.Kind == CodeFileKind.Assembly)
            .ExceptBy(Assemblies.Select(static f => f.Name), static f => f.Name)
            .FirstOrDefault();
        if (assembly is not null)
            return $"{assembly.Path} targets {assembly.Platform}, which matches the master's platform "
                + $"({manifest.Platform}), but this member runs on {platform}. {remedy}";
        return Lacking.FirstOrDefault() is { } native ? $"{Lacks(native)} {remedy}" : null;
    }

    /// <summary>Returns why a library that the master has cannot be loaded. Null for all other libraries.</summary>
    public string? WhyMissing(string library) =>
        Lacking.FirstOrDefault(f => Plain(f.Path) == Plain(library)) is { } native
            ? $"{Lacks(native)} Reference the package with its native assets for that platform, or install it there."
            : null;

    private IEnumerable<CodeFile> Lacking =>
        NativesFor(manifest.Platform).ExceptBy(Natives.Select(static f => Plain(f.Path)), static f => Plain(f.Path));

    private string Lacks(CodeFile native) =>
        $"The application's native file {native.Path} targets {native.Platform}, and there is none for this "
        + $"member's platform, {platform}.";

    /// <summary>
    /// Returns all that fit, the best last. musl does not load most libraries that were built for glibc.
    /// </summary>
    private IEnumerable<CodeFile> NativesFor(string host) =>
        from id in Enumerable.Reverse(RuntimeIds.Of(host))
        where !(RuntimeIds.IsMusl(host) && id == $"linux-{RuntimeIds.ProcessorOf(host)}")
        from file in manifest.Files
        where file.Kind == CodeFileKind.Native && file.Platform == id
        select file;

    /// <summary>The name of a library without the prefix and the extension of a platform.</summary>
    private static string Plain(string path)
    {
        string name = Path.GetFileName(path);
        name = name.StartsWith("lib", StringComparison.Ordinal) ? name[3..] : name;
        return name.Split('.')[0];
    }
}
