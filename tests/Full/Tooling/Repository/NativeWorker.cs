using System.Text.Json.Nodes;

namespace Repository;

/// <summary>A build of tests/Workers/NativeWorker.</summary>
/// <param name="command">The program, and its first arguments.</param>
internal sealed class NativeWorker(params string[] command)
{
    private const string Key = """@"customer"{"eu", 7, @"size"{1}, (1, guid(00000000-0000-0000-0000-000000000000))}""";

    private const string OldProfile = """{"Name":"ada","Dropped":"gone"}""";
    private const string NewProfile = """{"Name":"ada","Level":3,"Tags":["new"]}""";

    private static readonly string Order = """
        {"Text":"é<","Size":1,"Basket":{"Lines":[{"Item":"tea","Count":1},{"Item":"jam","Count":2}],"Notes":[],
        "Changes":2,"Last":"jam","Steps":[2,1]},"Weight":"NaN","Shelf":{"Item1":4,"Item2":"top"},
        "Payment":{"$type":"card","Number":"42"},"Key":"(\"a\", 1)","Owner":"","Flags":[9],
        "Undo":[{"Item":"second","Count":1},{"Item":"first","Count":1}],"Prices":{"tea":1.50},
        "Stock":{"{\"Item\":\"tea\",\"Count\":1}":3},"Extras":[{"Delivery":{"$type":"Courier","Stops":["door"]}},
        {"BigInteger":100000000000000000000},{"Complex":[0,1]},{"String":"bag"}],
        "Gift":{"Line":{"Item":"cup","Count":1}}}
        """.ReplaceLineEndings("");

    private static readonly string Built = Path.Combine(
        Tree.Root,
        "tests/Workers/NativeWorker/bin",
        new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name,
        "net11.0/NativeWorker"
    );

    /// <summary>As the solution builds it: it uses reflection, and not its JSON context.</summary>
    public static NativeWorker Plain { get; } = new(Built);

    /// <summary>The same files with the switches that <c>PublishAot</c> sets for <c>dotnet run</c>.</summary>
    public static NativeWorker WithoutReflection(TempFolder folder)
    {
        JsonNode config = JsonNode.Parse(File.ReadAllText(Built + ".runtimeconfig.json"))!;
        JsonNode switches = config["runtimeOptions"]!["configProperties"]!;
        switches["System.Text.Json.JsonSerializer.IsReflectionEnabledByDefault"] = false;
        switches["System.Runtime.CompilerServices.RuntimeFeature.IsDynamicCodeSupported"] = false;
        string file = folder["switches.runtimeconfig.json"];
        File.WriteAllText(file, config.ToJsonString());
        return new("dotnet", "exec", "--runtimeconfig", file, Built + ".dll");
    }

    /// <summary>Lets this build host and the other call, and then the other host what this has stored.</summary>
    /// <param name="other">The other build.</param>
    /// <param name="engine">The argument that selects an engine; null for the embedded quorum.</param>
    public async Task HandOverToAsync(NativeWorker other, string? engine = null)
    {
        using TempFolder data = new();
        foreach ((NativeWorker hosts, NativeWorker calls, int release) in new[] { (this, other, 1), (other, this, 2) })
        {
            bool isFirst = release == 1;
            string endpoint = $"127.0.0.1:{OwnPorts.Take()}";
            string[] store = engine is null
                ? ["--Paxtor:Quorum:0=single", $"--Paxtor:DataDirectory={data["voter"]}"]
                : [engine];
            await using ChildProcess host = hosts.Start(
                "host",
                [$"--release={release}", "--Paxtor:Name=n1@127.0.0.1", $"--Paxtor:Listen={endpoint}", .. store]
            );
            foreach (
                string line in new[]
                {
                    $"starts {release}",
                    "health OK",
                    "cycle CallCycleException",
                    "peek PeekAsync 3 False",
                    "mailbox LimitReachedException",
                    "packed tea",
                    "READY",
                }
            )
                Assert.Equal(line, await host.LineAsync());

            await using ChildProcess client = calls.Start(
                "client",
                [$"--release={release}", engine ?? $"--Paxtor:Quorum:0=n1@{endpoint}"]
            );
            (int code, string output, string errors) = await client.EndAsync();
            Assert.True(code == 0, errors);
            Assert.Equal(
                $"""
                lock {Key}
                stored {Key} {(isFirst ? "null " : $"{Order} True")} True
                before {(isFirst ? "null" : Order)}
                saved {Key} {Order} True True
                stream tea jam
                count 2 True
                refused True
                tuple False
                refused True
                cell {release - 1}
                fans {release}
                topic True
                profile {(isFirst ? OldProfile : NewProfile)}
                lines [Line {"{"} Item = tea, Count = {release} {"}"}, 1]
                child Large 7
                child Small 8

                """,
                output
            );
            (code, _, errors) = await host.EndAsync();
            Assert.True(code == 0, errors);
            Assert.Equal(!isFirst, errors.Contains("has Line.Note, which its type", StringComparison.Ordinal));
            Assert.DoesNotContain("Line.Note =", errors, StringComparison.Ordinal);
            Assert.Equal(!isFirst, errors.Contains("Profile2.Dropped = \"gone\"", StringComparison.Ordinal));
        }
    }

    /// <summary>Checks that a state that is in no context stops the start, with the line to add.</summary>
    public async Task RefusesUnlistedStateAsync()
    {
        using TempFolder data = new();
        await using ChildProcess host = Start(
            "unlisted",
            ["--Paxtor:Quorum:0=single", $"--Paxtor:DataDirectory={data["voter"]}"]
        );
        Assert.Contains(
            "[JsonSerializable(typeof(System.Collections.Immutable.ImmutableList<NativeWorker.Unlisted>))]",
            (await host.EndAsync()).Output,
            StringComparison.Ordinal
        );
    }

    private ChildProcess Start(string role, string[] arguments) =>
        ChildProcess.Start(
            command[0],
            [
                .. command[1..],
                $"--role={role}",
                $"--Paxtor:SessionTimeToLive={TestOptions.SessionTimeToLive}",
                $"--Paxtor:RequestTimeout={TestOptions.RequestTimeout}",
                $"--Paxtor:Processes:CallTimeout={TestOptions.RequestTimeout}",
                .. arguments,
            ]
        );
}
