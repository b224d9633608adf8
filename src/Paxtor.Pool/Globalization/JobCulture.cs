using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.CompilerServices;
using Paxtor.Foundation.Wire;
using Paxtor.Pool.Values;

namespace Paxtor.Pool.Globalization;

/// <summary>
/// The culture and the UI culture in which a job runs: those of the code that started it. Both sides cache it, because
/// describing or creating a culture takes longer than a short job. Thread-safe.
/// </summary>
internal sealed class JobCulture
{
    /// <summary>Above this number, the cultures of other members are created for each job.</summary>
    private const int ReceivedMax = 1_000;
    private static readonly ConditionalWeakTable<CultureInfo, Described> Sent = [];
    private static readonly ConcurrentDictionary<byte[], JobCulture> Received = new(new ContentComparer());
    private volatile Cultures? loaded;

    private JobCulture(byte[] bytes) => Bytes = bytes;

    /// <summary>That of the calling code.</summary>
    /// <exception cref="JobCaptureException">Its customized formats are too long.</exception>
    public static JobCulture Current
    {
        get
        {
            CultureInfo culture = CultureInfo.CurrentCulture;
            string language = CultureInfo.CurrentUICulture.Name;
            if (
                Sent.TryGetValue(culture, out Described? known)
                && known.Language == language
                && known.Snapshot?.Matches(culture) != false
            )
                return known.Value;
            JobCulture made = Of(CultureFormat.Write(culture, language));
            Sent.AddOrUpdate(culture, new Described(made, language, culture.IsReadOnly ? null : new(culture)));
            return made;
        }
    }

    /// <summary>The description, in <see cref="CultureFormat"/>.</summary>
    public byte[] Bytes { get; }

    /// <summary>See <see cref="Cultures.IsImitated"/>. False before <see cref="Check"/>.</summary>
    public bool IsImitated => loaded?.IsImitated == true;

    /// <summary>Returns the culture with a description. Only <see cref="Check"/> reads the description.</summary>
    /// <exception cref="WireFormatException">The description is too long.</exception>
    public static JobCulture Of(byte[] bytes)
    {
        if (Received.TryGetValue(bytes, out JobCulture? known))
            return known;
        if (bytes.Length > CultureFormat.BytesMax)
            throw new WireFormatException("the culture of a job is too long");
        JobCulture made = new(bytes);
        return Received.Count < ReceivedMax ? Received.GetOrAdd(bytes, made) : made;
    }

    /// <summary>Creates the cultures in this process. Call it before the other methods.</summary>
    /// <param name="node">The name of this member, for the error.</param>
    /// <exception cref="JobCodeException">A customized format is invalid here.</exception>
    /// <exception cref="WireFormatException">The description is malformed.</exception>
    public void Check(string node) => loaded ??= CultureFormat.Read(Bytes, node);

    /// <summary>Sets the cultures for the calling code, and for all that it awaits or starts.</summary>
    public void Enter() => loaded!.Enter();

    /// <summary>Sets the cultures for all code of this process that has none of its own.</summary>
    public void MakeDefault() =>
        (CultureInfo.DefaultThreadCurrentCulture, CultureInfo.DefaultThreadCurrentUICulture) = loaded!;

    private sealed record Described(JobCulture Value, string Language, CultureSnapshot? Snapshot);
}

/// <summary>The two cultures that code runs in.</summary>
/// <param name="Formats">See <see cref="CultureInfo.CurrentCulture"/>.</param>
/// <param name="Language">See <see cref="CultureInfo.CurrentUICulture"/>.</param>
internal sealed record Cultures(CultureInfo Formats, CultureInfo Language)
{
    /// <summary>Whether this process lacks one of them, so that the invariant culture stands in.</summary>
    public bool IsImitated { get; init; }

    /// <summary>Sets them for the calling code, and for all that it awaits or starts.</summary>
    public void Enter()
    {
        // Setting one copies the execution context. Most jobs have the default cultures of their worker.
        if (!ReferenceEquals(CultureInfo.CurrentCulture, Formats))
            CultureInfo.CurrentCulture = Formats;
        if (!ReferenceEquals(CultureInfo.CurrentUICulture, Language))
            CultureInfo.CurrentUICulture = Language;
    }
}
