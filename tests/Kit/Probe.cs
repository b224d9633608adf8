namespace Paxtor.Tests;

/// <summary>Asks a node for its health, as Kubernetes does.</summary>
public static class Probe
{
    /// <summary>Asks until the answer is 200.</summary>
    /// <returns>The text of the answer.</returns>
    public static async Task<string> UntilOkAsync(HttpClient http, string path) =>
        (
            await Wait.ForAsync(() => AskAsync(http, path), static a => a.IsOk, $"200 from {http.BaseAddress}{path}")
        ).Text;

    /// <summary>Asks until the answer has a text.</summary>
    public static Task UntilSaysAsync(HttpClient http, string path, string part) =>
        Wait.ForAsync(
            () => AskAsync(http, path),
            a => a.Text.Contains(part, StringComparison.Ordinal),
            $"'{part}' from {http.BaseAddress}{path}"
        );

    private static Task<(bool IsOk, string Text)> AskAsync(HttpClient http, string path) =>
        Wait.RetryAsync(
            async () =>
            {
                using HttpResponseMessage answer = await http.GetAsync(path);
                return (answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
            },
            static e => e is HttpRequestException, // It does not listen yet.
            $"an answer from {http.BaseAddress}{path}"
        );
}
