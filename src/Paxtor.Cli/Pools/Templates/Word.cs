using System.Text;

namespace Paxtor.Cli.Pools;

/// <summary>A word of a command as its program receives it, without quotes.</summary>
internal sealed class Word
{
    private readonly StringBuilder text = new();

    /// <summary>The numbers of its placeholders among all of the command.</summary>
    public List<int> Holes { get; } = [];

    public Word Append(char c)
    {
        text.Append(c);
        return this;
    }

    public void Append(string part) => text.Append(part);

    public override string ToString() => text.ToString();
}
