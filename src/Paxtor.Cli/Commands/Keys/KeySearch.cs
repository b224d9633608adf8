using Paxtor.Cli.Parsing;
using Paxtor.Cli.Printing;
using Paxtor.Node;

namespace Paxtor.Cli.Commands;

/// <summary>
/// Compares a key from the command line with the keys that the cluster has. Words are texts, but the application may
/// use a number, or another spelling. A key that exists always means itself.
/// </summary>
/// <remarks>
/// Keys are similar if they differ only in type, case, quotes, spaces, invisible characters, Unicode normalization or a
/// typo in the class. A large cluster is only sampled, so a similar key may be missed. The first key of a class has
/// nothing to be compared with, and stays a string.
/// </remarks>
internal sealed class KeySearch
{
    private const int MaxNamed = 3;

    /// <summary>The most types of a class's keys that the words are fitted to.</summary>
    private const int MaxTypes = 32;

    private string keyHint = "";
    private string classHint = "";

    private KeySearch(GivenKey given) => (Given, IsExact) = given;

    public LockKey Given { get; }

    /// <inheritdoc cref="GivenKey.IsExact"/>
    public bool IsExact { get; }

    public bool Exists { get; private set; }

    /// <summary>
    /// The given key; or its words as another type, if that is the only one that the keys of its class allow.
    /// </summary>
    public LockKey Meant => Converted ?? Given;

    /// <summary>Whether the user probably meant another key.</summary>
    public bool IsDoubtful { get; private set; }

    /// <summary>Whether a similar key is in use.</summary>
    public bool HasSimilar { get; private set; }

    /// <summary>Sentences that name the similar keys, each after a space. Empty if there are none.</summary>
    public string Hint => keyHint.Length > 0 ? keyHint : classHint;

    private LockKey? Converted { get; set; }

    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public static async Task<KeySearch> RunAsync(
        StoredKeys keys,
        KeyScope scope,
        GivenKey given,
        CancellationToken cancellationToken
    )
    {
        KeySearch search = new(given) { Exists = await keys.ExistsAsync(scope, given.Key).ConfigureAwait(false) };
        if (!search.Exists)
            await search.CompareAsync(keys, scope, cancellationToken).ConfigureAwait(false);
        else if (!given.IsExact && await TwinAsync(keys, scope, given.Key).ConfigureAwait(false) is { } twin)
            (search.HasSimilar, search.keyHint) = (
                true,
                $" {twin} also exists. For that key, use {KeyArgument.Exactly(twin)}"
            );
        return search;
    }

    /// <summary>Returns the key that the texts look like, such as 42 for "42", if it is in use.</summary>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public static async Task<LockKey?> TwinAsync(StoredKeys keys, KeyScope scope, LockKey key)
    {
        LockKey typed = KeyShape.Typed(key);
        return typed != key && await keys.ExistsAsync(scope, typed).ConfigureAwait(false) ? typed : (LockKey?)null;
    }

    /// <summary>
    /// Returns <see cref="Meant"/>. If it is not the given key, or there is another one, tells the user.
    /// </summary>
    public LockKey Take()
    {
        if (Converted is { } other)
            Output.Warn(
                $"using {other}, because the other keys have that type. "
                    + $"For the string key, use {KeyArgument.Exactly(Given)}"
            );
        else if (Exists && Hint.Length > 0)
            Output.Warn($"using {Given}.{Hint}");
        return Meant;
    }

    /// <summary>
    /// Returns the error for a key that is not in use: the problem, then the hint or else the usual remedy.
    /// </summary>
    public string Absent(string problem, string remedy) =>
        HasSimilar ? problem + Hint : $"{problem}{classHint} {remedy}";

    /// <summary>Replaces the hint by a better one, about a key that is in use.</summary>
    public void Suggest(string sentence) => (HasSimilar, keyHint) = (true, $" {sentence}");

    private static string Ask(IEnumerable<LockKey> keys)
    {
        LockKey[] named = [.. keys.Distinct().Take(MaxNamed)];
        return $" Did you mean {string.Join(" or ", named)}? Use "
            + $"{string.Join(" or ", named.Select(KeyArgument.Exactly))}";
    }

    private async Task CompareAsync(StoredKeys keys, KeyScope scope, CancellationToken cancellationToken)
    {
        string[] words = KeyShape.MeantWordsOf(Given);
        string? className = words.Length is > 1 and < 0x80 ? words[0] : null;
        List<LockKey> known = [];
        foreach (int parts in className is null ? [] : new[] { 2, words.Length }.Distinct())
            known.AddRange(await SampleAsync(KeyShape.StartOf(className!, parts)).ConfigureAwait(false));
        if (known.Count == 0)
            known = await SampleAsync([]).ConfigureAwait(false);
        LockKey[] types =
        [
            .. known.Where(k => KeyShape.ClassOf(k) == className).DistinctBy(KeyShape.TypeOf).Take(MaxTypes),
        ];
        LockKey[] readings = [.. types.Select(t => KeyShape.Fit(words, t)).OfType<LockKey>().Where(k => k != Given)];
        bool isUsualType = types.Any(t => KeyShape.TypeOf(t) == KeyShape.TypeOf(Given));
        LockKey typed = KeyShape.Typed(Given);
        if (!IsExact && !isUsualType && readings is [var only] && (only == typed || !KeyShape.HasQuotes(Given)))
            Converted = only;

        List<LockKey> similar = [.. known.Where(k => Spelling.IsSame(words, KeyShape.WordsOf(k))).Take(MaxNamed)];
        // The sample lacks most keys of a large class.
        string[] clean = [.. words.Select(Spelling.Clean)];
        string[] unescaped = [.. words.Select(KeyShape.Unescape)];
        string[] lower = [.. clean.Select((w, i) => i == 0 && className is not null ? w : w.ToLowerInvariant())];
        foreach (
            LockKey guess in types
                .SelectMany(t => new[] { words, clean, lower, unescaped }.Select(w => KeyShape.Fit(w, t)))
                .OfType<LockKey>()
                .Distinct()
        )
        {
            if (guess != Given && await keys.ExistsAsync(scope, guess).ConfigureAwait(false))
                similar.Add(guess);
        }

        HasSimilar = similar.Count > 0;
        if (HasSimilar || readings.Length > 0)
            (IsDoubtful, keyHint) = (true, Ask(HasSimilar ? similar : readings));
        else if (types.Length == 0 || className is null)
            CompareClasses(known, words, className);
        if (Hint.Length == 0 && types.Length > 0 && !isUsualType && className is not null)
            (IsDoubtful, classHint) = (
                true,
                $" The keys of {className} look like {types[0]}. Specify such a key with --value."
            );
        else if (Hint.Length == 0 && types.Length == 0 && !IsExact && typed != Given)
            keyHint = $" Arguments are read as strings. If you mean {typed}, use {KeyArgument.Exactly(typed)}";

        Task<List<LockKey>> SampleAsync(byte[] start) => keys.SampleAsync(scope, start, cancellationToken);
    }

    /// <summary>Looks for the key in other classes: the user has mistyped the class, or left it out.</summary>
    private void CompareClasses(List<LockKey> known, string[] words, string? className)
    {
        IGrouping<string, LockKey>[] near =
        [
            .. known
                .Where(static k => KeyShape.ClassOf(k) is not null)
                .GroupBy(static k => KeyShape.ClassOf(k)!)
                .Where(g => className is null || Spelling.IsNear(className, g.Key)),
        ];
        string[] own = className is null ? words : words[1..];
        LockKey[] same =
        [
            .. near.SelectMany(static g => g).Where(k => Spelling.IsSame(own, KeyShape.WordsOf(k).Skip(1))),
        ];
        // A new class or version, such as stock-us beside stock-eu, may get its states before it first runs.
        IsDoubtful = className is not null && same.Any(k => Spelling.IsSameClass(className, KeyShape.ClassOf(k)!));
        HasSimilar = same.Length > 0;
        if (HasSimilar)
            keyHint = Ask(same);
        else if (className is not null && near.Length > 0)
            classHint = $" No key has the class '{className}'. Did you mean '{near[0].Key}'?";
    }
}
