using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using Npgsql;
using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Hosting;

/// <summary>Tests what differs between the versions of Npgsql. Runs with the oldest and with the newest.</summary>
[Collection(nameof(EngineServer))]
public sealed class NpgsqlVersionTests(PostgreSqlServer server)
{
    private static bool IsOldest => typeof(NpgsqlVersionTests).Assembly.GetName().Name == "Paxtor.Oldest.Tests";

    [Fact]
    public void TheProgram_HasItsVersion() =>
        Assert.Equal(IsOldest ? 8 : 11, typeof(NpgsqlConnection).Assembly.GetName().Version!.Major);

    /// <summary>The packages are compiled against the oldest, and a later major version may remove a member.</summary>
    [Theory]
    [InlineData("Paxtor.PostgreSql")]
    [InlineData("Paxtor.EntityFrameworkCore")]
    public void EveryMemberThatAPackageUses_Exists(string package)
    {
        Assembly assembly = Assembly.Load(package);
        Assert.NotEmpty(assembly.GetTypes());
        using PEReader file = new(File.OpenRead(assembly.Location));
        MetadataReader metadata = file.GetMetadataReader();
        // Members of generic types resolve only with their type arguments.
        Assert.All(
            metadata.MemberReferences.Where(m =>
                metadata.GetMemberReference(m).Parent.Kind == HandleKind.TypeReference
            ),
            member => Assert.NotNull(assembly.ManifestModule.ResolveMember(MetadataTokens.GetToken(member)))
        );
    }

    [Fact]
    public async Task TheCallsOfANode_AreNotTraced()
    {
        ConcurrentQueue<Activity> spans = [];
        using ActivityListener listener = new()
        {
            ShouldListenTo = static source => source.Name == "Npgsql",
            // The oldest needs a sampler that follows the parent, as OpenTelemetry's default does.
            Sample = static (ref span) =>
                IsOldest && span.Parent != default && !span.Parent.TraceFlags.HasFlag(ActivityTraceFlags.Recorded)
                    ? ActivitySamplingResult.None
                    : ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = spans.Enqueue,
        };
        string database = await server.CreateDatabaseAsync();
        ActivitySource.AddActivityListener(listener);
        await using EngineNodes nodes = new();
        await (await nodes.StartAsync("a", EngineServer.At(server.Port, database))).PairAsync("k");
        string[] Traced() =>
            [.. spans.Where(s => s.Tags.Any(t => t.Value == database)).Select(static s => string.Join(' ', s.Tags))];
        Assert.DoesNotContain(Traced(), static span => !IsOldest || span.Contains("paxtor_poll($1"));

        await server.ExecuteAsync(database, "SELECT 'of the application'");
        Assert.Contains(Traced(), static span => span.Contains("of the application"));
    }

    [Theory]
    [InlineData("", "Disable")]
    [InlineData(";GSS Encryption Mode=Disable", "Disable")]
    [InlineData(";GssEncryptionMode=Prefer", "Prefer")]
    public void Gss_IsTriedOnlyOnRequest(string keyword, string mode)
    {
        using NpgsqlDataSource source = Read(keyword).Hosts[0]();
        Assert.Equal(!IsOldest, source.ConnectionString.Contains($"GSS Encryption Mode={mode}"));
    }

    [Theory]
    [InlineData(";GSS Encryption Mode=Require")]
    [InlineData(";SSL Mode=Require;SSL Negotiation=Direct")]
    [InlineData(";Require Auth=ScramSHA256")]
    public void ADemandThatNeedsANewerVersion_SaysSo(string keyword)
    {
        Exception? error = Record.Exception(() => Read(keyword));
        if (IsOldest)
            Assert.Contains("newer Npgsql", Assert.IsType<PaxtorConfigurationException>(error).Message);
        else
            Assert.Null(error);
    }

    [Theory]
    [InlineData(";Multiplexing=true")]
    [InlineData(";MULTIPLEXING=false")]
    [InlineData(";Multiplexing=true;Write Coalescing Buffer Threshold Bytes=500")]
    public void KeywordsOfMultiplexing_AreAccepted_AndHaveNoEffect(string keywords)
    {
        using NpgsqlDataSource source = Read(keywords).Hosts[0]();
        Assert.DoesNotContain("Multiplexing=True", source.ConnectionString);
    }

    private static EngineSettings Read(string keyword) =>
        EngineSettings.Read(new PostgreSqlEngineOptions { ConnectionString = App.Shop + keyword }, "c", Wait.Limit);
}
