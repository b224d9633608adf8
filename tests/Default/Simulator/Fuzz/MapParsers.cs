using System.Text;
using Paxtor;
using Paxtor.Cli.Pools;

namespace Fuzz;

/// <summary>What <c>paxtor pool map</c> reads: commands with placeholders, job logs and lists of inputs.</summary>
internal static class MapParsers
{
    public static Parser[] All =>
        [
            new(
                "template",
                ReadTemplate,
                Seeds(
                    "\0convert {} \"{.}.jpg\" > '{/}_{%}' # {#}",
                    "\u0001ssh -p 22 {1} \"sh -c 'echo \\\"{2//}\\\"'\" | echo `put {-1}` $(case {} in a) :;; esac)",
                    "\u0005cat <<-E; cat <<'{}'\n\t${x:-{}} $(({} + 1)) $'\\'{}'\n\tE\n{}\n",
                    "\u001Aecho {+.} {:1:2} {#a*} {/a/b} {^^.} {name/.} {= 1 =}"
                )
            )
            {
                // A regular expression is an object of its own.
                ExtraBytes = 4 << 20,
            },
            new(
                "job log",
                ReadLog,
                Seeds(
                    $"{JobLog.Heading}\n1\t:\t1.000\t 0.001\t0\t2\t0\t0\techo a\n2\thost\t1.000\t 0.001\t0\t0\t-1\t15\techo 'a\0b'\n3\t:\t1",
                    $"\xEF\xBB\xBF{JobLog.Heading}\r\n1\t:\t1.000\t 0.001\t0\t2\t0\t0\techo a"
                )
            ),
            new(
                "input list",
                static bytes =>
                    Parser.Unless<InvalidDataException>(() =>
                        _ = InputLines.OfText(new MemoryStream(bytes), "list").Count()
                    ),
                Seeds("\xEF\xBB\xBF" + "a\r\nb\n", "\xFF\xFE" + "a\0\r\0\n\0", "a\rb\r")
            )
            {
                // The reader's buffers, which hold more than a pipe does.
                ExtraBytes = 1 << 20,
            },
        ];

    private static byte[][] Seeds(params string[] texts) => [.. texts.Select(Encoding.Latin1.GetBytes)];

    /// <summary>The first byte chooses the options.</summary>
    private static void ReadTemplate(byte[] bytes)
    {
        if (bytes is not [var options, .. var rest])
            return;
        CommandSyntax syntax = new(new PlaceholderSyntax(null, (options & 16) != 0, ["name"]), (Dialect)(options & 3))
        {
            RepeatsWords = (options & 4) != 0,
            QuotesWords = (options & 8) != 0,
        };
        Parser.Unless<PaxtorConfigurationException>(() =>
        {
            CommandTemplate template = new([ByteText.Of(rest).Replace("\0", "")], syntax);
            foreach (
                string[] values in (string[][])
                    [
                        [],
                        ["a.b"],
                        ["it's $(x)\n", "d/e"],
                    ]
            )
            {
                Filling filling = new(values, 1, 1);
                _ = template.FillAsGnuParallel(filling) + template.FillAsOldLogs(filling);
                Parser.Unless<CommandRefusedException>(() => template.Fill(filling));
            }
        });
    }

    private static void ReadLog(byte[] bytes) =>
        Parser.Unless<InvalidDataException>(() =>
        {
            CompletedCommands completed = new(new MemoryStream(bytes), failedAgain: true);
            if (completed.WholeBytes != Array.LastIndexOf(bytes, (byte)'\n') + 1)
                throw new InvalidOperationException("Whole lines would be cut off the log.");
            _ = completed.Take("echo a", 1, needsNumber: false, block: 0, static _ => { });
        });
}
