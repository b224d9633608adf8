using System.Collections.Concurrent;
using Microsoft.Playwright;

namespace Paxtor.Dashboard.Tests;

/// <summary>Collects what a page must never do: errors, and requests to other servers.</summary>
internal sealed class PageProblems
{
    private readonly ConcurrentQueue<string> problems = new();
    private readonly TaskCompletionSource broken = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public PageProblems(IPage page, string address)
    {
        page.PageError += (_, error) =>
        {
            problems.Enqueue($"not caught: {error}");
            broken.TrySetResult();
        };
        page.Console += (_, message) =>
        {
            if (message.Type is "error" or "warning")
                problems.Enqueue($"{message.Type}: {message.Text} ({message.Location})");
        };
        page.Request += (_, request) =>
        {
            if (
                !request.Url.StartsWith(address + "/", StringComparison.Ordinal)
                && !request.Url.StartsWith("data:", StringComparison.Ordinal)
            )
                problems.Enqueue($"asks another server: {request.Url}");
        };
    }

    public IEnumerable<string> All => problems;

    /// <summary>Ends when the page's script has failed. Then a test would wait in vain.</summary>
    public Task Broken => broken.Task;

    /// <summary>Writes the problems to the output of a test that has failed, since they may be the cause.</summary>
    /// <returns>Always false.</returns>
    public bool Tell()
    {
        foreach (string problem in problems)
            TestContext.Current.TestOutputHelper?.WriteLine(problem);
        return false;
    }
}
