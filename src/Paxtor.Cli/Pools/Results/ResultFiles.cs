using System.Globalization;
using System.Runtime.Versioning;
using System.Text;
using Paxtor.Cli.Files;

namespace Paxtor.Cli.Pools;

/// <summary>The files of <c>--results</c>, laid out as by GNU parallel.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class ResultFiles
{
    private const int MaxNameBytes = 255;

    private readonly Template template;
    private readonly IReadOnlyList<string> names;

    /// <exception cref="PaxtorConfigurationException">It asks for a table.</exception>
    public ResultFiles(string text, PlaceholderSyntax syntax)
    {
        (template, names) = (new Template(ByteText.From(text), syntax), syntax.Names);
        if (
            text.Length == 0
            || template.Placeholders.Count == 0
                && Path.GetExtension(text).ToUpperInvariant() is ".CSV" or ".TSV" or ".JSON"
        )
            throw new PaxtorConfigurationException(
                $"--results '{text}': CSV, TSV and JSON are not supported. "
                    + "Name a directory, and use --joblog for a table."
            );
    }

    public Template Template => template;

    /// <summary>Stores the output of a command.</summary>
    /// <returns>False if its name cannot be used. The output then says why, and is left to be printed.</returns>
    /// <exception cref="IOException">A file cannot be written for another reason.</exception>
    public static bool TryWrite(CommandOutput output, int slot)
    {
        const int NotADirectory = 20;
        const int IsADirectory = 21;
        const int NameTooLong = 36;
        try
        {
            Write(output, slot);
            return true;
        }
        catch (IOException e) when (e.HResult is NotADirectory or IsADirectory or NameTooLong)
        {
            output.Write(isError: true, Encoding.UTF8.GetBytes($"paxtor: --results {Node.LogLine.Show(e.Message)}\n"));
            return false;
        }
    }

    /// <summary>Returns <see cref="ShellCommand.Results"/> for an input.</summary>
    /// <param name="filling">The input.</param>
    /// <param name="width">The number of values in one of the inputs that the command has.</param>
    public string PathOf(Filling filling, int width)
    {
        if (template.Placeholders.Count > 0)
            return template.Fill(filling) is { Length: > 0 } path
                ? path
                : throw new CommandRefusedException("the name of its --results is empty.");
        string directory = template.Text.TrimEnd('/');
        if (filling.Values.Length == 0)
            return $"{directory}/{Digits(filling.Number)}/";
        IEnumerable<string> parts = filling
            .Values.Chunk(width)
            .SelectMany(row =>
                row.Select((value, i) => (Name: i < names.Count ? names[i] : Digits(i + 1), Value: value))
                    .OrderBy(p => names.Count > 0 ? p.Name : "", StringComparer.Ordinal)
            )
            .Select(p => $"{NameOf(p.Name, filling)}/{NameOf(p.Value, filling)}");
        return $"{directory}/{string.Join('/', parts)}/";
    }

    private static void Write(CommandOutput output, int slot)
    {
        string path = ByteText.ToOs(ShellCommand.InSlot(output.Command.Results!, slot));
        bool isDirectory = path.EndsWith('/');
        Descriptor.CreateParents(path);
        using (Descriptor file = Descriptor.OpenWrite(path + (isDirectory ? "stdout" : ""), keeps: false))
            output.Flush(isError: false, file.Write);
        using (Descriptor file = Descriptor.OpenWrite(path + (isDirectory ? "stderr" : ".err"), keeps: false))
            output.Flush(isError: true, file.Write);
        using (Descriptor file = Descriptor.OpenWrite(path + (isDirectory ? "seq" : ".seq"), keeps: false))
            file.Write(ByteText.ToBytes(Digits(output.Command.Number)));
    }

    private static string Digits(int number) => number.ToString(CultureInfo.InvariantCulture);

    /// <summary>Returns a name that stays inside its directory, and that no other value has.</summary>
    private static string NameOf(string value, Filling filling)
    {
        string name = value is "." or ".."
            ? "\\" + value
            : value.Replace("\\", @"\\", StringComparison.Ordinal).Replace("/", @"\_", StringComparison.Ordinal);
        return name.Length <= MaxNameBytes ? name : $"{name[..(MaxNameBytes - 12)]}\\{Digits(filling.Number)}";
    }
}
