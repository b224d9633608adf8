using Paxtor.Cli.Printing;

namespace Paxtor.Surface.Tests;

/// <summary>These tests redirect the console and set variables of this process.</summary>
[CollectionDefinition(nameof(Tool), DisableParallelization = true)]
public sealed class ToolCollection;

/// <summary>Runs the <c>paxtor</c> command in this process, which is much cheaper than starting another.</summary>
internal static class Tool
{
    public static async Task<(int Code, string Output, string Error)> RunAsync(params string[] args)
    {
        (TextWriter usualOutput, TextWriter usualError) = (Console.Out, Console.Error);
        using StringWriter output = new();
        using StringWriter error = new();
        Console.SetOut(output);
        Console.SetError(error);
        try
        {
            int code = await Task.Run(() => (int)typeof(ExitCodes).Assembly.EntryPoint!.Invoke(null, [args])!)
                .WaitAsync(Wait.Limit);
            return (code, output.ToString(), error.ToString());
        }
        finally
        {
            Console.SetOut(usualOutput);
            Console.SetError(usualError);
        }
    }
}
