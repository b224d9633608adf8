using System.Text;

namespace Paxtor.JobQueues;

/// <summary>The text that a job keeps of an exception.</summary>
/// <remarks>
/// If the exception's own text is too long, the messages and the application's stack frames take precedence. Its start
/// would not do: the frames of a library such as EF Core come first, and fill the limit by themselves.
/// </remarks>
internal static class JobError
{
    public const int MaxChars = 2000;

    /// <summary>Otherwise a full queue whose jobs all fail would grow to several times its limit.</summary>
    private const int MaxCharsWhenFull = 100;

    /// <summary>The inner exceptions that a shortened text has at most: the innermost ones.</summary>
    private const int MaxCauses = 4;

    // As in Exception.ToString.
    private const string BeforeCause = "\n ---> ";
    private const string AfterCause = "\n   --- End of inner exception stack trace ---";

    /// <summary>Describes an exception. It runs the application's code, so call it off the loop.</summary>
    public static string Describe(Exception error)
    {
        string whole = FaultInfo.Text(error, static e => e.ToString()) ?? "";
        return whole.Length <= MaxChars ? whole : Shorten(error);
    }

    /// <summary>Returns what is stored of a description. A full queue keeps only its innermost message.</summary>
    public static string ToStored(string description, bool isQueueFull)
    {
        string kept = isQueueFull
            ? ErrorMessages.Cut(InnermostMessage(description), MaxCharsWhenFull)
            : ErrorMessages.Cut(description, MaxChars);

        // This replaces halves of surrogate pairs, which UTF-8 cannot hold.
        return Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(kept));
    }

    private static string InnermostMessage(string description)
    {
        int cause = description.LastIndexOf(BeforeCause, StringComparison.Ordinal);
        string innermost = cause < 0 ? description : description[(cause + BeforeCause.Length)..];
        return innermost.Split("\n   ", 2)[0].TrimEnd('\r');
    }

    private static string Shorten(Exception error)
    {
        Exception[] chain = [error, .. CausesOf(error).TakeLast(MaxCauses)];
        string[] messages = [.. chain.Select(static e => $"{e.GetType()}: {FaultInfo.MessageOf(e)}")];
        IEnumerable<string?> traces = chain.Reverse().Select(static e => FaultInfo.Text(e, static t => t.StackTrace));

        int room = MaxChars - ((chain.Length - 1) * (BeforeCause.Length + AfterCause.Length));
        int forMessages = Math.Min(messages.Sum(static message => message.Length), room / 2);
        string[] frames = StackTraces.Shorten([.. traces], room - forMessages);
        messages = ErrorMessages.Fit(messages, room - frames.Sum(static trace => trace.Length));
        return string.Join(BeforeCause, messages) + string.Join(AfterCause, frames);
    }

    private static IEnumerable<Exception> CausesOf(Exception error)
    {
        for (Exception? cause = error.InnerException; cause is not null; cause = cause.InnerException)
            yield return cause;
    }
}
