namespace Paxtor.PostgreSql;

/// <summary>The settings of the engine, after their sources are combined.</summary>
/// <param name="Database">The database on which all sources agree.</param>
/// <param name="Schema">The checked name of the schema.</param>
/// <param name="PasswordFile">The file with the password, or null.</param>
/// <param name="Section">The path of the engine's section, for errors.</param>
/// <param name="Guess">Says that the database was not named but discovered. Otherwise null.</param>
internal sealed record EngineChoice(
    Database Database,
    string Schema,
    string? PasswordFile,
    string Section,
    string? Guess
)
{
    /// <summary>The path of the setting <see cref="PasswordFile"/>, for errors.</summary>
    public string FileSetting => $"{Section}:{nameof(PasswordFile)}";

    /// <summary>Returns the password as it is now, or null if there is none.</summary>
    /// <exception cref="PaxtorConfigurationException">The password file cannot be used.</exception>
    public string? ReadPassword() =>
        PasswordFile is null ? Database.Keywords.Password : EngineRules.ReadPasswordFile(FileSetting, PasswordFile);
}
