using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Paxtor.Simulator.Tests;
using SharpFuzz;
using Xunit.MicrosoftTestingPlatform;
using Xunit.Runner.InProc.SystemConsole;

namespace Fuzz;

/// <summary>The tests, or with arguments a part of run.sh.</summary>
internal static class Program
{
    /// <summary>
    /// Instrumented code writes to a coverage map, which afl-fuzz supplies only later. Paxtor's generated module
    /// initializer runs such code before <c>Main</c>, so it gets a spare map of the same size. This initializer runs
    /// first, because the compiler puts generated files after the project's own.
    /// </summary>
    [ModuleInitializer]
    internal static unsafe void UseSpareMap() => SharpFuzz.Common.Trace.SharedMem = (byte*)NativeMemory.Alloc(1 << 16);

    private static int Main(string[] args)
    {
        switch (args)
        {
            case ["read", var target]:
                // Without afl-fuzz this reads one input.
                Fuzzer.Run(stream => Run(Targets.All[target], stream));
                return 0;
            case ["seeds", var target, var directory]:
                WriteSeeds(Targets.All[target], directory);
                return 0;
            case ["targets"]:
                Console.WriteLine(string.Join('\n', Targets.All.Keys));
                return 0;
            default:
                return RunTestsAsync(args).GetAwaiter().GetResult();
        }
    }

    /// <summary>"dotnet test" and IDEs talk to the testing platform. All others get xUnit's own runner.</summary>
    private static Task<int> RunTestsAsync(string[] args) =>
        args.Contains("--server") || args.Contains("--internal-msbuild-node")
            ? TestPlatformTestFramework.RunAsync(args, SelfRegisteredExtensions.AddSelfRegisteredExtensions)
            : ConsoleRunner.Run(args);

    /// <summary>The input's first byte chooses the parser.</summary>
    private static void Run(Parser[] parsers, Stream stream)
    {
        using MemoryStream input = new();
        stream.CopyTo(input);

        // afl-fuzz may begin before it has written an input, and gives up where no code runs.
        if (input.Length == 0)
            parsers[0].Run(parsers[0].Seeds[0]);
        else
            parsers[input.GetBuffer()[0] % parsers.Length].Run(input.ToArray()[1..]);
    }

    private static void WriteSeeds(Parser[] parsers, string directory)
    {
        Directory.CreateDirectory(directory);
        for (int i = 0; i < parsers.Length; i++)
        {
            for (int j = 0; j < parsers[i].Seeds.Length; j++)
                File.WriteAllBytes(
                    Path.Combine(directory, $"{parsers[i].Name}-{j}"),
                    [(byte)i, .. parsers[i].Seeds[j]]
                );
        }
    }
}
