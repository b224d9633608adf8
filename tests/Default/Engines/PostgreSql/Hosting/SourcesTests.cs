using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Paxtor.Etcd;
using Paxtor.Node;
using Paxtor.Testing;
using static Paxtor.PostgreSql.Tests.Hosting.App;

namespace Paxtor.PostgreSql.Tests.Hosting;

/// <summary>Which database a node chooses from layered settings, and which it refuses. Nothing connects.</summary>
public sealed class SourcesTests
{
    private const string Etcd = "http://127.0.0.1:1";

    [Theory]
    [InlineData(Own, "Production")]
    [InlineData(InSection, "Production")]
    [InlineData(Own, "Development")]
    [InlineData("ConnectionStrings:db", "Development")]
    public void OneSetting_IsEnough(string key, string environment)
    {
        NodeSettings settings = BuilderIn(environment, (key, Shop), ("ConnectionStrings:cache", "cache:6379"))
            .AddPaxtor()
            .UsePaxtorPostgreSql()
            .Settings();
        Uses(settings, key);
        Assert.Equal((false, null, null), (settings.IsVoter, settings.DataDirectory, settings.Listen));
    }

    [Fact]
    public void Code_NamesTheDatabase_AndTheSectionAddsToIt()
    {
        (string, string?)[] settings =
        [
            ("ConnectionStrings:db", Shop),
            ("ConnectionStrings:b", Other),
            ("Paxtor:PostgreSql:Schema", "\"locks\"\r"),
        ];
        using NpgsqlDataSource source = NpgsqlDataSource.Create(Shop);
        Uses(Builder(settings).AddPaxtor().UsePaxtorPostgreSql("db").Settings(), "ConnectionStrings:db", "locks");
        Uses(
            Builder([.. settings, (InSection, "db")]).AddPaxtor().UsePaxtorPostgreSql().Settings(),
            "ConnectionStrings:db",
            "locks"
        );
        Uses(Builder(settings).AddPaxtor().UsePaxtorPostgreSql(Shop).Settings(), "code", "locks");
        Uses(Builder(settings).UsePaxtorPostgreSql(source).AddPaxtor().Settings(), "code", "locks");
        Uses(
            Builder([.. settings, (Own, Shop)]).AddPaxtor(static o => o.UsePostgreSql(Shop)).Settings(),
            "code",
            "locks"
        );
    }

    [Fact]
    public void OnlyDatabase_IsUsed_WithAWarning()
    {
        HostApplicationBuilder builder = Builder(
            ("ConnectionStrings:db", Shop),
            ("ConnectionStrings:old", "Server=sql;Database=old")
        );
        builder.Services.AddSingleton(static _ => NpgsqlDataSource.Create(Shop));
        NodeSettings settings = builder.AddPaxtor().UsePaxtorPostgreSql().Settings();
        Assert.Equal("the registered NpgsqlDataSource", settings.Origin.Source);
        Assert.Contains("uses the application's only one, 127.0.0.1:1/shop", Assert.Single(settings.Warnings));
    }

    [Fact]
    public void NamedNodes_HaveTheirOwnSettings()
    {
        HostApplicationBuilder Three() =>
            Builder(
                    (Own, Other),
                    ("ConnectionStrings:a", Shop),
                    ("Paxtor:a:PostgreSql:Schema", "a"),
                    ("ConnectionStrings:b", Other)
                )
                .AddPaxtor()
                .UsePaxtorPostgreSql()
                .AddPaxtor("a")
                .UsePaxtorPostgreSql("a")
                .AddPaxtor("b")
                .UsePaxtorPostgreSql("b", Shop);
        Assert.Equal(Own, Three().Settings().Origin.Source);
        Uses(Three().Settings("a"), "ConnectionStrings:a", "a");
        Uses(Three().Settings("b"), "code");
        Assert.Contains(
            "Set ConnectionStrings:a like",
            Builder((Own, Shop)).AddPaxtor("a").UsePaxtorPostgreSql("a").Error("a")
        );
        Assert.Contains(
            "calls only AddPaxtor(\"a\")",
            BuilderIn("Development", (Own, Shop)).AddPaxtor("a").UsePaxtorPostgreSql().Error("a")
        );
    }

    [Theory]
    [InlineData(InSection, Other, $"127.0.0.1:1/shop from {Own}, and 127.0.0.1:1/other from {InSection}")]
    [InlineData(InSection, $"{Shop};Port=2", "Two PostgreSQL databases")]
    [InlineData("Paxtor:Quorum", "single", "Paxtor:Quorum and Paxtor:PostgreSql conflict")]
    [InlineData("Paxtor:DataDirectory", "data", "Paxtor:DataDirectory and Paxtor:PostgreSql conflict")]
    [InlineData("Paxtor:Etcd:Endpoints", Etcd, "Unknown setting 'Paxtor:Etcd'")]
    [InlineData("Paxtor:Postgres:Schema", "a", "Did you mean 'PostgreSql'?")]
    [InlineData("Paxtor:PostgreSql", Shop, $"Set {InSection}")]
    [InlineData("Paxtor:PostgreSql:Shema", "a", "Did you mean 'Schema'?")]
    [InlineData("Paxtor:PostgreSql:ConnectionStrng", Shop, "Did you mean 'ConnectionString'?")]
    [InlineData("Paxtor:PostgreSql:Host", "db", "belong in the connection string")]
    [InlineData("Paxtor:PostgreSql:DataSource", Shop, "only in code")]
    [InlineData("Paxtor:PostgreSql:Schema", "", "Paxtor:PostgreSql:Schema must have 1 to 63")]
    [InlineData("Paxtor:PostgreSql:Schema", "pg_locks", "'pg_'")]
    [InlineData("Paxtor:PostgreSql:Schema", "a\"; drop", "letters, digits")]
    [InlineData("Paxtor:PostgreSql:Schema", Shop, "letters, digits")]
    [InlineData("Paxtor:PostgreSql:PasswordFile", "file", "has a password, and Paxtor:PostgreSql:PasswordFile is set")]
    public void FurtherSetting_ThatIsWrong_StopsTheStart(string key, string value, string remedy) =>
        Assert.Contains(
            remedy,
            BuilderIn("Development", (Own, Shop), (key, value)).AddPaxtor().UsePaxtorPostgreSql().Error()
        );

    /// <summary>In Development, a node without an engine would be a cluster by itself.</summary>
    [Fact]
    public void MissingOrAmbiguousDatabase_IsNotMadeUpFor()
    {
        const string Named = "ConnectionStrings:db";
        HostApplicationBuilder With(params (string, string?)[] settings) =>
            BuilderIn("Development", settings).AddPaxtor();
        Assert.Contains($"Set {Own} like", With().UsePaxtorPostgreSql().Error());
        Assert.Contains($"{Own} is empty", With((Own, ""), (Named, Shop)).UsePaxtorPostgreSql().Error());
        Assert.Contains(
            "has several",
            With(("ConnectionStrings:paxtr", Other), (Named, Shop)).UsePaxtorPostgreSql().Error()
        );
        Assert.Contains("null or empty", With((Own, Shop)).UsePaxtorPostgreSql((string?)null).Error());
        Assert.Contains("null or empty", With((Own, Shop)).UsePaxtorPostgreSql("").Error());
        Assert.Matches("ConnectionStrings:bd is missing.*: db", With((Named, Shop)).UsePaxtorPostgreSql("bd").Error());
        Assert.Contains("Two PostgreSQL databases", With((Own, Other)).UsePaxtorPostgreSql(Shop).Error());
        Assert.Contains(
            "the code sets 'b'",
            Builder(("Paxtor:PostgreSql:Schema", "a"))
                .AddPaxtor(static o =>
                    o.UsePostgreSql(new PostgreSqlEngineOptions { ConnectionString = Shop, Schema = "b" })
                )
                .Error()
        );
    }

    [Theory]
    [InlineData("Quorum=v1@127.0.0.1:1", "selects the embedded quorum")]
    [InlineData($"Etcd:Endpoints={Etcd}", "selects etcd")]
    public void ConnectionStringOfAnotherEngine_IsAConflict_InAnyOrder(string text, string remedy)
    {
        Assert.Contains(remedy, Builder((Own, text)).AddPaxtor().UsePaxtorPostgreSql(Shop).Error());
        Assert.Contains(remedy, Builder((Own, text)).UsePaxtorPostgreSql(Shop).AddPaxtor().Error());
    }

    [Fact]
    public void EtcdInCode_IsAConflict_InAnyOrder()
    {
        (string, string?)[] both = [(InSection, Shop), ("Paxtor:Etcd:Endpoints", Etcd)];
        const string Conflict = "The code selects both etcd and PostgreSQL";
        Assert.StartsWith(Conflict, Builder(both).AddPaxtor().UsePaxtorEtcd().UsePaxtorPostgreSql().Error());
        Assert.StartsWith(Conflict, Builder(both).AddPaxtor().UsePaxtorPostgreSql().UsePaxtorEtcd().Error());
        Assert.StartsWith(Conflict, Builder().AddPaxtor(static o => o.UsePostgreSql(Shop).UseEtcd(Etcd)).Error());
    }

    [Fact]
    public void SecondCall_DoesNotReplaceTheFirst() =>
        Assert.StartsWith(
            "The code selects PostgreSQL twice",
            Builder((Own, Shop)).AddPaxtor(static o => o.UsePostgreSql(Shop)).UsePaxtorPostgreSql().Error()
        );

    [Theory]
    [InlineData(Own)]
    [InlineData(InSection)]
    public void WithoutTheCall_TheErrorNamesIt(string key) =>
        Assert.Contains("UsePaxtorPostgreSql()", Builder((key, Shop)).AddPaxtor().Error());

    [Theory]
    [InlineData("Maximum Pool Size=2", "keeps 3 connections")]
    [InlineData("Host=127.0.0.1,127.0.0.2;Target Session Attributes=prefer-standby", "only the primary")]
    public void DataSource_ThatCannotWork_IsRefused(string keywords, string remedy)
    {
        using NpgsqlDataSource source = NpgsqlDataSource.Create($"{Shop};Persist Security Info=true;{keywords}");
        Assert.Contains(remedy, Builder().AddPaxtor().UsePaxtorPostgreSql(source).Error());
    }

    [Theory]
    [InlineData(null, "cannot be used")]
    [InlineData("\r\n", "is empty")]
    [InlineData($"me\n{Password}\n", "has several lines")]
    public void PasswordFile_ThatIsWrong_StopsTheStart(string? content, string problem)
    {
        using TempFolder folder = new();
        if (content is not null)
            WriteSecret(folder["password"], content);
        string error = Builder((Own, "Host=127.0.0.1"), ("Paxtor:PostgreSql:PasswordFile", folder["password"]))
            .AddPaxtor()
            .UsePaxtorPostgreSql()
            .Error();
        Assert.Contains($"Paxtor:PostgreSql:PasswordFile '{folder["password"]}' {problem}", error);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(Shop)]
    public async Task TestCluster_ReplacesTheEngine_WhateverItsSettings(string? text)
    {
        await using TestCluster cluster = new();
        HostApplicationBuilder builder = Builder((Own, text), ("Paxtor:PostgreSql:PasswordFile", "/no/such/file"));
        builder.AddPaxtor().UsePaxtorPostgreSql(static s => s.GetRequiredService<NpgsqlDataSource>());
        builder.Services.AddTestCluster(cluster);
        using IHost host = builder.Build();
        await host.StartAsync();
        await (await host.Services.GetRequiredService<ILocks>().AcquireAsync("a").WaitAsync(Wait.Limit)).DisposeAsync();
        await host.StopAsync();
        Assert.False(host.Services.GetRequiredService<TestLog>().Has("ignores"));
    }

    private static void Uses(NodeSettings settings, string source, string schema = "paxtor")
    {
        Assert.Equal(
            ($"127.0.0.1:1/shop (schema {schema})", source),
            (settings.Origin.Entries[0], settings.Origin.Source)
        );
        Assert.Empty(settings.Warnings);
    }
}
