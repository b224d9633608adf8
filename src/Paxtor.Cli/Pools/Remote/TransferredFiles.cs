using System.Runtime.Versioning;

namespace Paxtor.Cli.Pools;

/// <summary>Names the files of <c>--send</c> and <c>--fetch</c> for each command, on the master.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class TransferredFiles
{
    private readonly string directory = Environment.CurrentDirectory;
    private readonly List<SentFile> shared;
    private readonly List<Template> send;
    private readonly List<Template> fetch;

    /// <exception cref="PaxtorConfigurationException">A name without a placeholder cannot be used.</exception>
    public TransferredFiles(IEnumerable<string> sent, IEnumerable<string> fetched, PlaceholderSyntax syntax)
    {
        send = [.. sent.Select(s => new Template(ByteText.From(s), syntax))];
        fetch = [.. fetched.Select(f => new Template(ByteText.From(f), syntax))];
        if (send.Exists(static t => t.Placeholders.Any(static p => p.IsSlot)))
            throw new PaxtorConfigurationException(
                "--send cannot use {%}: a command's files are named before it has a slot."
            );
        try
        {
            shared = [.. send.Where(IsFixed).SelectMany(t => FilesOf(t.Text, isShared: true))];
            fetch.FindAll(IsFixed).ForEach(t => Relative(t.Text, "--fetch"));
        }
        catch (CommandRefusedException e)
        {
            throw new PaxtorConfigurationException(e.Message, e);
        }

        send.RemoveAll(IsFixed);
    }

    public bool HasAny => shared.Count + send.Count + fetch.Count > 0;

    public IEnumerable<Template> Templates => send.Concat(fetch);

    /// <summary>Returns a command with its files.</summary>
    /// <exception cref="CommandRefusedException">One of them cannot be transferred.</exception>
    public ShellCommand AddTo(ShellCommand command, Filling filling) =>
        command with
        {
            Send =
            [
                .. send.SelectMany(t => t.FillEach(filling, static v => v))
                    .SelectMany(path => FilesOf(path, isShared: false))
                    .Concat(shared)
                    .DistinctBy(static f => f.Path, StringComparer.Ordinal),
            ],
            Fetch = [.. fetch.SelectMany(t => t.FillEach(filling, Literal)).Select(f => Relative(f, "--fetch"))],
        };

    private static bool IsFixed(Template template) => template.Placeholders.Count == 0;

    /// <summary>A star in an input is part of a name.</summary>
    private static string Literal(string value) =>
        string.Concat(value.Select(static c => c is '*' or '?' or '\\' ? $"\\{c}" : $"{c}"));

    /// <summary>Returns the path as a worker lists it, without <c>./</c> or double slashes.</summary>
    private string Relative(string bytes, string option)
    {
        string path = ByteText.ToText(bytes);
        if (ByteText.From(path) != bytes)
            throw new CommandRefusedException($"{option} {path}: the name is not UTF-8. Rename the file.");
        List<string> parts = [];
        bool isOutside = path.StartsWith('/');
        foreach (string part in path.Split('/').Where(static p => p is not ("" or ".")))
        {
            isOutside |= part == ".." && parts.Count == 0;
            if (part != "..")
                parts.Add(part);
            else if (parts.Count > 0)
                parts.RemoveAt(parts.Count - 1);
        }

        return !isOutside && parts.Count > 0
            ? string.Join('/', parts)
            : throw new CommandRefusedException(
                $"{option} {path}: the path must be relative and inside the working directory. "
                    + "Change to a parent directory of the file."
            );
    }

    private List<SentFile> FilesOf(string bytes, bool isShared)
    {
        string path = Relative(bytes, "--send");
        string full = Path.Combine(directory, path);
        try
        {
            IEnumerable<string> files =
                Directory.Exists(full) ? JobFiles.Below(full)
                : File.Exists(full) ? [full]
                : throw new CommandRefusedException($"--send {path}: there is no such file.");
            return
            [
                .. files.Select(f => new SentFile(
                    Path.GetRelativePath(directory, f),
                    File.GetUnixFileMode(f),
                    isShared
                )),
            ];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CommandRefusedException($"--send {path}: {e.Message}");
        }
    }
}
