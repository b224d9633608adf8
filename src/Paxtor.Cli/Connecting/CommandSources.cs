using System.CommandLine;
using System.Globalization;
using System.Reflection;
using Paxtor.Cli.Parsing;
using Paxtor.Foundation.Text;
using Paxtor.Hosting;
using Paxtor.Node;

namespace Paxtor.Cli.Connecting;

/// <summary>
/// The sources of settings for one run of a command. A flag overrides its variable, and that overrides the value from
/// the application in the working directory, which <see cref="ProjectSettings"/> supplies.
/// </summary>
internal sealed class CommandSources(ParseResult parsed)
{
    private readonly Dictionary<CommandSetting, string?> application = new(ReferenceEqualityComparer.Instance);

    public ParseResult Parsed => parsed;

    /// <summary>The secret of the application's <see cref="DevelopmentPort"/>, or null.</summary>
    public string? DevelopmentSecret { get; set; }

    public void SetFromApplication(CommandSetting setting, string? value) => application[setting] = value;

    /// <summary>Whether the command has the setting's flag among its options.</summary>
    public bool Offers(CommandSetting setting) => FindOption(setting) is not null;

    public bool IsOnCommandLine(CommandSetting setting)
    {
        Option? option = FindOption(setting);
        return option is not null && parsed.GetResult(option)?.Implicit == false;
    }

    /// <summary>Whether the flag is given, or another source has a value that is not blank.</summary>
    public bool IsSet(CommandSetting setting) => IsOnCommandLine(setting) || SettingText.IsSet(ReadFallback(setting));

    /// <summary>Copies settings into their options. Those that no source sets keep their defaults.</summary>
    /// <exception cref="PaxtorConfigurationException">A value is malformed.</exception>
    public void Bind(IEnumerable<CommandSetting> settings, object options)
    {
        SettingFindings findings = new();
        SettingBinder binder = new(findings);
        foreach (CommandSetting setting in settings)
        {
            PropertyInfo property = options.GetType().GetProperty(setting.Property ?? "")
                ?? throw new ArgumentException($"{options} has no property '{setting.Property}'.", nameof(settings));
            if (setting.Syntax == SettingSyntax.List)
            {
                SettingBinder.SetList(options, property, ReadList(setting));
                continue;
            }

            string? text = Read(setting);
            string? name = IsOnCommandLine(setting) ? setting.Flag : setting.Variable;
            if (text is not null)
                binder.SetValue(options, property, name ?? property.Name, text);
        }

        findings.ThrowIfInvalid();
    }

    /// <summary>Returns a single value as a configuration would spell it, or null if no source sets it.</summary>
    /// <exception cref="PaxtorConfigurationException">It is malformed.</exception>
    public string? Read(CommandSetting setting)
    {
        string? fallback = ReadFallback(setting);
        return setting.Syntax switch
        {
            SettingSyntax.Text => ReadFlag<string>(setting) ?? (SettingText.IsSet(fallback) ? fallback : null),
            SettingSyntax.TrimmedText => ReadFlag<string>(setting) ?? TypedText.Unpad(fallback),
            SettingSyntax.ExactText => ReadFlag<string>(setting) ?? fallback,
            SettingSyntax.Seconds => ReadSeconds(setting)?.ToString("c", CultureInfo.InvariantCulture),
            SettingSyntax.Boolean => (ReadFlag<bool?>(setting) ?? ParseBoolean(setting, fallback))?.ToString(),
            SettingSyntax.OptIn => ReadOptIn(setting, fallback) ? bool.TrueString : null,
            _ => throw new ArgumentException($"{setting.Flag} is not a single value.", nameof(setting)),
        };
    }

    private static bool? ParseBoolean(CommandSetting setting, string? text)
    {
        string? word = TypedText.Unpad(text)?.ToLowerInvariant();
        return word switch
        {
            null => null,
            "true" or "1" or "yes" or "on" => true,
            "false" or "0" or "no" or "off" => false,
            _ => throw new PaxtorConfigurationException($"{setting.Variable} is '{word}'; expected true or false."),
        };
    }

    private static string? ReadVariable(CommandSetting setting) =>
        setting.Variable is null ? null : Variables.ReadExact(setting.Variable);

    private bool ReadOptIn(CommandSetting setting, string? fallback) =>
        ReadFlag<bool>(setting) || ParseBoolean(setting, fallback) == true;

    private TimeSpan? ReadSeconds(CommandSetting setting)
    {
        double? seconds = ReadFlag<double?>(setting);
        return seconds is null ? null : Seconds.ToTime(setting.Flag!, seconds.Value);
    }

    private SettingOrigin? ReadList(CommandSetting setting)
    {
        string[] given = ReadFlag<string[]>(setting) ?? [];
        if (given.Length > 0)
            return new SettingOrigin(SettingText.Split(given), $"{SettingOrigin.CommandLine} ({setting.Flag})");
        string? variable = ReadVariable(setting);
        if (SettingText.IsSet(variable))
            return new SettingOrigin(
                SettingText.Split([variable]),
                $"{SettingOrigin.Environment} ({setting.Variable})"
            );
        string? configured = application.GetValueOrDefault(setting);
        return configured is null ? null : new SettingOrigin(SettingText.Split([configured]), "the application");
    }

    /// <summary>Returns the value that applies without the flag, with its padding.</summary>
    private string? ReadFallback(CommandSetting setting) =>
        ReadVariable(setting) ?? application.GetValueOrDefault(setting);

    private T? ReadFlag<T>(CommandSetting setting)
    {
        Option? option = FindOption(setting);
        return option is null ? default : parsed.GetValue((Option<T>)option);
    }

    private Option? FindOption(CommandSetting setting) =>
        parsed.CommandResult.Command.Options.FirstOrDefault(option => option.Name == setting.Flag);
}
