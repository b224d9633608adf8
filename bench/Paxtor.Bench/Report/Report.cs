using System.Reflection;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Paxtor.Bench.Reporting;

/// <summary>Prints each table when it is measured, and keeps the rows for the JSON at the end.</summary>
internal sealed class Report(BenchOptions options)
{
    private static readonly JsonSerializerOptions Format = new()
    {
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
    };
    private readonly Dictionary<string, object> suites = new(StringComparer.Ordinal);

    public bool IsEmpty => suites.Count == 0;

    public void Add<T>(string name, string title, IReadOnlyList<T> rows, params Column<T>[] columns) =>
        Print(name, $"{title} ({Transport}; {Disk})", rows, columns);

    /// <summary>Adds rows that the suite has formatted itself.</summary>
    public void AddText<T>(string name, string title, IReadOnlyList<T> rows, string text) =>
        AddTextWithOwnNetwork(name, $"{title} ({Transport}; {Disk})", rows, text);

    /// <summary>Adds formatted rows of a measurement that has a network of its own, which its title names.</summary>
    public void AddTextWithOwnNetwork<T>(string name, string title, IReadOnlyList<T> rows, string text)
    {
        suites[name] = rows;
        Console.WriteLine($"{title}\n{text}\n");
    }

    /// <summary>Adds a table of a measurement that does not use the disk.</summary>
    public void AddWithoutDisk<T>(string name, string title, IReadOnlyList<T> rows, params Column<T>[] columns) =>
        Print(name, $"{title} ({Transport})", rows, columns);

    /// <summary>Adds a table of a measurement that has a network of its own, which its title names.</summary>
    public void AddWithOwnNetwork<T>(string name, string title, IReadOnlyList<T> rows, params Column<T>[] columns) =>
        Print(name, title, rows, columns);

    public async Task WriteJsonAsync()
    {
        object all = new
        {
            Date = TimeProvider.System.GetUtcNow(),
            Version = typeof(Report)
                .Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()
                ?.InformationalVersion,
            Arguments = string.Join(' ', Environment.GetCommandLineArgs().Skip(1)),
            Transport,
            Disk = !options.Memory,
            Machine = new
            {
                Environment.ProcessorCount,
                Os = RuntimeInformation.OSDescription,
                Framework = RuntimeInformation.FrameworkDescription,
            },
            Suites = suites,
        };
        string json = JsonSerializer.Serialize(all, Format);
        if (options.JsonFile is { } file)
            await File.WriteAllTextAsync(file, json);
        else
            Console.WriteLine(json);
    }

    private void Print<T>(string name, string title, IReadOnlyList<T> rows, Column<T>[] columns)
    {
        if (rows.Count == 0)
            return;
        suites[name] = rows;
        Console.WriteLine(title);
        string[][] cells =
        [
            [.. columns.Select(static c => c.Heading)],
            .. rows.Select(r => columns.Select(c => c.Text(r)).ToArray()),
        ];
        int[] widths = [.. columns.Select((_, i) => cells.Max(row => row[i].Length))];
        foreach (string[] row in cells)
            Console.WriteLine(
                string.Join("  ", row.Select((cell, i) => i < 2 ? cell.PadRight(widths[i]) : cell.PadLeft(widths[i])))
            );
        Console.WriteLine();
    }

    private string Disk => options.Memory ? "voters in memory" : "every write on disk";

    private string Transport =>
        (options.Secret is null ? "plain loopback, no TLS" : "our connections TLS 1.3")
        + (options.Cloud ? $"; {Cloud.CloudMachine.Description}" : "");
}
