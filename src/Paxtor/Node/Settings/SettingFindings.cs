namespace Paxtor.Node;

/// <summary>What the binder or the rules have found in settings, by severity. Each message has its remedy.</summary>
internal sealed class SettingFindings
{
    /// <summary>The mistakes that prevent the start.</summary>
    public List<string> Errors { get; } = [];

    /// <summary>What is allowed, but probably not intended.</summary>
    public List<string> Warnings { get; } = [];

    /// <exception cref="PaxtorConfigurationException">There are errors. The message lists them all.</exception>
    public void ThrowIfInvalid()
    {
        if (Errors.Count > 0)
            throw new PaxtorConfigurationException(string.Join(' ', Errors));
    }
}
