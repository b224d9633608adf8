using System.Text;

namespace Paxtor.Pool.Launching;

/// <summary>
/// Reads the lines that a shell prints. A login script may print anything before them, so the encoding is never
/// guessed, and long lines are cut. Control characters are left out, because the lines are shown in messages.
/// </summary>
internal static class ShellLines
{
    private const int MaxChars = 16 * 1024;

    /// <summary>Reads to the end, and passes on each line that is not empty.</summary>
    public static async Task ReadAsync(Stream stream, Action<string> take)
    {
        Decoder decoder = Encoding.UTF8.GetDecoder();
        StringBuilder line = new();
        byte[] bytes = new byte[4096];
        char[] chars = new char[Encoding.UTF8.GetMaxCharCount(bytes.Length)];
        while (await NextAsync(stream, bytes).ConfigureAwait(false) is > 0 and var count)
        {
            foreach (char each in chars.AsSpan(0, decoder.GetChars(bytes, 0, count, chars, 0)))
            {
                if (each is '\n' or '\r')
                    EndLine();
                else if (line.Length < MaxChars && (each == '\t' || !char.IsControl(each)))
                    line.Append(each);
            }
        }

        EndLine();

        void EndLine()
        {
            if (line.Length > 0)
                take(line.ToString());
            line.Clear();
        }
    }

    private static async Task<int> NextAsync(Stream stream, byte[] buffer)
    {
        try
        {
            // The pipes of a process on Windows are synchronous, and each would block a thread of the thread pool.
            return OperatingSystem.IsWindows()
                ? await Task
                    .Factory.StartNew(
                        () => stream.Read(buffer),
                        CancellationToken.None,
                        TaskCreationOptions.LongRunning,
                        TaskScheduler.Default
                    )
                    .ConfigureAwait(false)
                : await stream.ReadAsync(buffer).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException or OperationCanceledException)
        {
            // The shell was disposed of while another process held its output open.
            return 0;
        }
    }
}
