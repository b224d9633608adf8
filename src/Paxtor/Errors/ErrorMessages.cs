namespace Paxtor;

/// <summary>Shortens the messages of an exception and its causes for storage.</summary>
internal static class ErrorMessages
{
    /// <summary>Cuts the longest texts until all fit a total length, so that none crowds out the others.</summary>
    public static string[] Fit(IReadOnlyList<string> texts, int totalChars)
    {
        string[] fitted = [.. texts];
        int charsLeft = totalChars;
        int textsLeft = texts.Count;
        foreach (int index in Enumerable.Range(0, texts.Count).OrderBy(i => texts[i].Length))
        {
            fitted[index] = Cut(texts[index], Math.Max(1, charsLeft / textsLeft));
            charsLeft -= fitted[index].Length;
            textsLeft--;
        }

        return fitted;
    }

    /// <summary>Returns a text of at most the given length. One that was cut ends with an ellipsis.</summary>
    public static string Cut(string text, int chars)
    {
        if (text.Length <= chars)
            return text;
        int kept = chars - 1;
        if (kept > 0 && char.IsHighSurrogate(text[kept - 1]))
            kept--;
        return text[..kept] + "…";
    }
}
