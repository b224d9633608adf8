namespace Paxtor.Pool.Programs;

/// <summary>A file of the master's application.</summary>
/// <param name="Kind">The kind of file.</param>
/// <param name="Path">The path below the application's directory, with <c>/</c> between the parts.</param>
/// <param name="Hash">The SHA-256 hash of the content, in hexadecimal digits.</param>
/// <param name="Length">The length in bytes.</param>
/// <param name="Platform">The runtime identifier of the file's platform. Empty if it fits every platform.</param>
internal sealed record CodeFile(CodeFileKind Kind, string Path, string Hash, long Length, string Platform)
{
    /// <summary>The file name without its extension. For an assembly, this is the simple name.</summary>
    public string Name => System.IO.Path.GetFileNameWithoutExtension(Path);

    public bool IsAssembly => Kind is CodeFileKind.Assembly or CodeFileKind.OtherBuild;

    /// <summary>The culture of a satellite, which is the name of its directory.</summary>
    public string Culture =>
        Kind == CodeFileKind.Satellite ? System.IO.Path.GetFileName(System.IO.Path.GetDirectoryName(Path)) ?? "" : "";

    /// <summary>Returns the error for a content that differs from this description.</summary>
    public JobCodeException Changed() =>
        new($"The master's file {Path} has changed since the master started. Restart the pool.");
}

/// <summary>The kind of a file of the application. The numbers are part of the wire format.</summary>
internal enum CodeFileKind
{
    Assembly = 0,

    /// <summary>An assembly of resources for one culture.</summary>
    Satellite = 1,

    Native = 2,

    /// <summary>The symbols of an assembly. With them, the stack of an exception names files and lines.</summary>
    Symbols = 3,

    /// <summary>A build of an assembly that the master does not use, for members on other platforms.</summary>
    OtherBuild = 4,
}
