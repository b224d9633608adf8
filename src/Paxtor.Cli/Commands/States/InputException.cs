namespace Paxtor.Cli.Commands;

/// <summary>The standard input of a command is refused as a whole. The message has the cause and the remedy.</summary>
/// <param name="message">A sentence that begins in lower case.</param>
/// <param name="isSyntax">Whether it is text of an allowed size, but not the JSON that is expected.</param>
internal sealed class InputException(string message, bool isSyntax = false) : Exception(message)
{
    public bool IsSyntax => isSyntax;
}
