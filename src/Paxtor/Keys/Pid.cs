using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Serialization;

namespace Paxtor;

/// <summary>
/// Identifies an actor activation or a lock owner. A pid is unique in the cluster and is never reused.
/// </summary>
/// <remarks>Its text form is <c>&lt;name@host#incarnation.number&gt;</c>.</remarks>
[JsonConverter(typeof(PidJsonConverter))]
public readonly record struct Pid : IParsable<Pid>
{
    /// <summary>Creates a pid from its parts.</summary>
    /// <param name="node">
    /// The name of the node, <c>name@host</c>. Not empty, and without white space, control characters, <c>&lt;</c>,
    /// <c>&gt;</c> and <c>#</c>.
    /// </param>
    /// <param name="incarnation">The incarnation of the node, not negative.</param>
    /// <param name="number">The number of the actor or owner within that incarnation, not negative.</param>
    /// <exception cref="ArgumentException">The node name is malformed.</exception>
    /// <exception cref="ArgumentOutOfRangeException">A number is negative.</exception>
    public Pid(string node, long incarnation, long number)
    {
        ArgumentNullException.ThrowIfNull(node);
        if (!IsNodeName(node))
            throw new ArgumentException(
                $"'{node}' is not a valid node name: it must not be empty or contain white space, control characters, "
                    + "'<', '>' or '#'.",
                nameof(node)
            );
        ArgumentOutOfRangeException.ThrowIfNegative(incarnation);
        ArgumentOutOfRangeException.ThrowIfNegative(number);
        Node = node;
        Incarnation = incarnation;
        Number = number;
    }

    /// <summary>The name of the node, <c>name@host</c>. Empty for the default value, which is not a pid.</summary>
    public string Node
    {
        get => field ?? "";
        private init;
    }

    /// <summary>The incarnation of the node, which changes each time the node starts.</summary>
    public long Incarnation { get; private init; }

    /// <summary>The number of the actor or lock owner within the node's incarnation.</summary>
    public long Number { get; private init; }

    /// <summary>Parses a pid from its text form.</summary>
    /// <param name="s">The text.</param>
    /// <exception cref="FormatException">The text is not a pid.</exception>
    public static Pid Parse(string s) => Parse(s, null);

    /// <inheritdoc cref="Parse(string)" path="/summary|/remarks|/returns"/>
    /// <param name="s">The text.</param>
    /// <param name="provider">Ignored.</param>
    /// <exception cref="FormatException">The text is not a pid.</exception>
    public static Pid Parse(string s, IFormatProvider? provider)
    {
        ArgumentNullException.ThrowIfNull(s);
        return TryParse(s, provider, out Pid pid)
            ? pid
            : throw new FormatException($"'{s}' is not a pid of the form <name@host#incarnation.number>.");
    }

    /// <summary>Tries to parse a pid from its text form.</summary>
    /// <param name="s">The text.</param>
    /// <param name="result">The pid.</param>
    /// <returns>Whether the text is a pid.</returns>
    public static bool TryParse([NotNullWhen(true)] string? s, out Pid result) => TryParse(s, null, out result);

    /// <inheritdoc cref="TryParse(string, out Pid)" path="/summary|/remarks|/returns|/exception"/>
    /// <param name="s">The text.</param>
    /// <param name="provider">Ignored.</param>
    /// <param name="result">The pid.</param>
    public static bool TryParse([NotNullWhen(true)] string? s, IFormatProvider? provider, out Pid result)
    {
        result = default;
        if (s is not ['<', .., '>'])
            return false;
        int hash = s.IndexOf('#', StringComparison.Ordinal);
        int dot = s.LastIndexOf('.');
        if (hash < 0 || dot < hash || !IsNodeName(s[1..hash]))
            return false;
        if (Read(s.AsSpan((hash + 1)..dot)) is not { } incarnation || Read(s.AsSpan((dot + 1)..^1)) is not { } number)
            return false;
        result = new Pid(s[1..hash], incarnation, number);
        return true;

        static long? Read(ReadOnlySpan<char> digits) =>
            long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out long value) ? value : null;
    }

    /// <summary>Returns the text of the pid, <c>&lt;name@host#incarnation.number&gt;</c>.</summary>
    public override string ToString() => $"<{Node}#{Incarnation}.{Number}>";

    /// <summary>Makes a pid of parts that were checked before.</summary>
    internal static Pid OfChecked(string node, long incarnation, long number) =>
        new()
        {
            Node = node,
            Incarnation = incarnation,
            Number = number,
        };

    internal static bool IsNodeName(string text)
    {
        if (text.Length == 0)
            return false;
        foreach (char c in text)
        {
            if (char.IsWhiteSpace(c) || char.IsControl(c) || c is '<' or '>' or '#')
                return false;
        }

        return true;
    }
}
