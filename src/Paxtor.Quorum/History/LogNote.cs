using System.Globalization;
using System.Text;
using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.History;

/// <summary>
/// A note in the log, for the events that voters keep. It is the deletion of a key that does not exist, so it changes
/// nothing in the store.
/// </summary>
internal sealed record LogNote
{
    /// <summary>The maximum length of a text. With it, the key is shorter than the limit of the store.</summary>
    public const int MaxTextChars = 500;

    /// <summary>The prefix of the keys of notes. No such key is ever put.</summary>
    public static StoreKey Prefix { get; } = StoreKey.FromText("\0paxtor/note/");

    /// <summary>The node that reports a change of an operator.</summary>
    public string Node { get; init; } = "";

    /// <summary>That change; empty if the note is about a lease.</summary>
    public string Text { get; init; } = "";

    /// <summary>The lease that the next command revokes; 0 for none. Only leaders write such notes.</summary>
    public long Lease { get; init; }

    /// <summary>Whether another node than that of the lease revokes it, because the process there has ended.</summary>
    public bool IsCrash { get; init; }

    /// <summary>Returns the command for the log.</summary>
    public Transaction ToTransaction()
    {
        byte[] note = new LogNoteProto(Node, Clean(Text), (ulong)Lease, IsCrash).ToArray();
        return Transaction.Of(Operation.Delete(Prefix.Append(note)));
    }

    /// <summary>Reads the note in a key; null if it is none.</summary>
    public static LogNote? TryRead(ReadOnlySpan<byte> key)
    {
        if (!key.StartsWith(Prefix.Span))
            return null;
        try
        {
            LogNoteProto note = LogNoteProto.Read(key[Prefix.Length..]);
            return new LogNote
            {
                Node = Clean(note.Node),
                Text = Clean(note.Text),
                Lease = (long)note.Lease,
                IsCrash = note.Crash,
            };
        }
        catch (WireFormatException)
        {
            return null; // another client may have written it
        }
    }

    /// <summary>
    /// Shortens a text, and replaces what could forge or disorder lines of a log: control characters, ends of lines,
    /// and marks that change the direction of writing.
    /// </summary>
    public static string Clean(string text)
    {
        StringBuilder clean = new(Math.Min(text.Length, MaxTextChars));
        foreach (Rune rune in text.EnumerateRunes())
        {
            if (clean.Length + rune.Utf16SequenceLength > MaxTextChars)
                break;
            bool isAllowed =
                Rune.GetUnicodeCategory(rune)
                is not (UnicodeCategory.Control or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator);
            bool turns = rune.Value is 0x200E or 0x200F or (>= 0x202A and <= 0x202E) or (>= 0x2066 and <= 0x2069);
            clean.Append(isAllowed && !turns ? rune.ToString() : "?");
        }

        return clean.ToString();
    }
}
