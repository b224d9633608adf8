using Paxtor.Pool.Workers;
using Paxtor.Transport;

namespace Paxtor.Pool.Api;

/// <summary>Checks the settings of a pool.</summary>
internal static class PoolOptionsValidator
{
    private const int MaxNameChars = 40;

    /// <exception cref="PoolException">A setting is wrong. The message names it.</exception>
    public static void Check(PoolOptions options)
    {
        if (!NodeName.IsValid(options.Name + "@host") || options.Name.Length > MaxNameChars)
            throw Wrong("Name", options.Name, $"expected 1 to {MaxNameChars} ASCII letters, digits, '-', '_' or '.'");
        if (options.Host is not null && !NodeName.IsValid("x@" + options.Host))
            throw Wrong("Host", options.Host, "expected a host name or an address");
        if (string.IsNullOrWhiteSpace(options.RemoteShell))
            throw Wrong("RemoteShell", options.RemoteShell, "expected the name or path of a program");
        if (options.ReportInterval is { TotalMilliseconds: < 10 } or { TotalHours: > 1 })
            throw Wrong("ReportInterval", options.ReportInterval, "it must be between 10 ms and 1 hour");
        TimeSpan grace = options.MasterGrace;
        if (grace is { TotalSeconds: < 1 } or { TotalHours: > 1 })
            throw Wrong("MasterGrace", grace, "it must be between 1 s and 1 hour");
        if (options.MasterFailover && grace.TotalSeconds < 10)
            throw Wrong(
                "MasterGrace",
                grace,
                "with MasterFailover, workers need at least 10 s to find the next master"
            );
        if (options.StartTimeout.TotalDays is <= 0 or > 1)
            throw Wrong("StartTimeout", options.StartTimeout, "it must be greater than zero and at most 1 day");
        if (options.JobExitTimeout.TotalDays is < 0 or > 1)
            throw Wrong("JobExitTimeout", options.JobExitTimeout, "it must be between zero and 1 day");
        if (!options.Arguments.All(IsText))
            throw Wrong("Arguments", "invalid", "no argument may be null or contain a null character");
        if (options.WorkingDirectory is not (null or ['/', ..]) && !Path.IsPathFullyQualified(options.WorkingDirectory))
            throw Wrong("WorkingDirectory", options.WorkingDirectory, "expected an absolute path");
        if (
            options.Environment.FirstOrDefault(static v => !WorkerEnvironment.IsName(v.Key) || !IsText(v.Value)) is
            { Key: { } name }
        )
            throw Wrong(
                $"Environment[\"{name}\"]",
                "invalid",
                "the name must consist of ASCII letters, digits and '_', and the value must not be null "
                    + "or contain a null character"
            );
        if (options.FilesDirectory is not null && !Directory.Exists(options.FilesDirectory))
            throw Wrong("FilesDirectory", options.FilesDirectory, "expected an existing directory");
        if (options.FileBytesMax < 0)
            throw Wrong("FileBytesMax", options.FileBytesMax, "it cannot be negative");
        if (options.Hosts is not null && options.HostsFile is not null)
            throw Wrong("Hosts", "set together with HostsFile", "only one of them can be set");
    }

    private static bool IsText(string? value) => value?.Contains('\0', StringComparison.Ordinal) == false;

    private static PoolException Wrong(string setting, object? value, string expected) =>
        new($"PoolOptions.{setting} is {value ?? "null"}: {expected}.");
}
