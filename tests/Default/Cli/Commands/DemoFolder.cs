namespace Paxtor.Cli.Tests.Commands;

/// <summary>The temporary, home and working directory of one demo. Others may run at the same time.</summary>
internal sealed class DemoFolder : IDisposable
{
    private readonly TempFolder folder = TempFolder.OnDisk();

    /// <summary>A folder that comes first on the PATH.</summary>
    public string? Programs { get; set; }

    public ChildProcess StartDemo(params string[] arguments) =>
        ChildProcess.Start("Paxtor.Cli", ["demo", .. arguments], info =>
        {
            info.Environment["TMPDIR"] = folder.Path;
            info.Environment["HOME"] = folder.Path;
            info.Environment["XDG_CACHE_HOME"] = folder.Path;
            if (Programs is not null)
                info.Environment["PATH"] = $"{Programs}:{info.Environment["PATH"]}";
            info.WorkingDirectory = folder.Path;
            info.Environment.Remove("DISPLAY"); // No browser opens.
            info.Environment.Remove("WAYLAND_DISPLAY");
        });

    public void AssertIsEmpty(string? except = null) =>
        Assert.DoesNotContain(Directory.GetFileSystemEntries(folder.Path), entry =>
            except is null || !entry.Contains(except, StringComparison.Ordinal)
        );

    public void Dispose() => folder.Dispose();
}
