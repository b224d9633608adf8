namespace Paxtor.Node;

/// <summary>A setting that is a list, such as the voters. It remembers its source, for the log and errors.</summary>
internal sealed class SettingList : List<string>
{
    /// <summary>What a source has last put into the list. Null if only code has filled it.</summary>
    public SettingOrigin? Loaded { get; private set; }

    /// <summary>Whether the list has no item, or only blank ones.</summary>
    public bool IsBlank => SettingText.Split(this).Length == 0;

    /// <summary>Replaces the entries with those of a source.</summary>
    public void Load(SettingOrigin origin)
    {
        Clear();
        AddRange(origin.Entries);
        Loaded = origin;
    }

    /// <summary>Returns the current entries and their source. Code may have changed the loaded ones.</summary>
    public SettingOrigin FindOrigin()
    {
        if (Loaded is not null)
        {
            if (this.SequenceEqual(Loaded.Entries))
                return Loaded;
            bool isExtended = Loaded.Entries.Count > 0 && Loaded.Entries.All(Contains);
            if (isExtended)
                return Loaded with { Entries = [.. this], Source = $"{Loaded.Source} and {SettingOrigin.Code}" };
        }

        return new SettingOrigin([.. this], SettingOrigin.Code);
    }
}
