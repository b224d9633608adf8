namespace Paxtor.Cli.Tests.Commands;

/// <summary>The <c>PAXTOR_*</c> variables, as an environment file that was saved on Windows sets them.</summary>
public sealed class VariablesTests
{
    [Fact]
    [Trait("Run", "Full")]
    public async Task Node_ReadsPaddedVariables_AndLogsTheSourceOfItsVotersFirst()
    {
        using TempFolder root = new();
        (int code, string output, string errors) = await RunAsync(
            ["node", "--until-input-closes"],
            ("\uFEFFPAXTOR_QUORUM", "\"single\"\r"),
            ("PAXTOR_DATA", root["data"] + "\r"),
            ("PAXTOR_CLUSTER", "orders \r"),
            ("PAXTOR_SECRET_FILE", "\r"),
            ("PAXTOR_FOUND", "'true'\r")
        );
        Assert.True(code == 0, errors);
        Assert.Equal([root["data"]], Directory.GetDirectories(root.Path));
        Assert.Contains(
            "voters single (only itself), from the environment (PAXTOR_QUORUM)",
            (output + errors).Split('\n')[0],
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("etcd\r", "Paxtor:Etcd:Endpoints lists 0 endpoints")]
    [InlineData("etdc", "PAXTOR_ENGINE is 'etdc'")]
    public async Task Engine_IsNeverTakenForTheDefault(string engine, string message)
    {
        (int code, _, string errors) = await RunAsync(["status"], ("PAXTOR_ENGINE", engine));
        Assert.Equal(78, code);
        Assert.Contains(message, errors, StringComparison.Ordinal);
    }

    private static async Task<(int Code, string Output, string Errors)> RunAsync(
        string[] arguments,
        params (string Name, string Value)[] variables
    )
    {
        await using ChildProcess child = ChildProcess.Start("Paxtor.Cli", arguments, start =>
        {
            foreach ((string name, string value) in variables)
                start.Environment[name] = value;
        });
        return await child.EndAsync();
    }
}
