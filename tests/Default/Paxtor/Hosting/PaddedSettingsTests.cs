using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Paxtor.Node;
using Paxtor.Transport;

namespace Paxtor.Tests.Hosting;

/// <summary>Settings with what editors and environment files leave around them. <c>{}</c> is the clean value.</summary>
public sealed class PaddedSettingsTests : IDisposable
{
    private readonly TempFolder root = new();

    private string Data => root["data"];

    public void Dispose() => root.Dispose();

    [Fact]
    public void DataDirectory_IsNotAPaddedFormOfItself()
    {
        using TempFolder parent = new();
        Directory.CreateDirectory(parent["data"]);
        Directory.CreateDirectory(parent["data\u00a0"]);
        IEnumerable<string> padded = Paxtor.Node.DataDirectorySetting.PaddedNames(parent["data"]);
        Assert.Equal([parent["data\u00a0"]], padded.Where(Directory.Exists));
    }

    [Theory]
    [InlineData("{}\r")]
    [InlineData("{} ")]
    [InlineData(" {}\t\r\n")]
    [InlineData("{}\u00A0")]
    [InlineData("\uFEFF{}\u200B")]
    [InlineData("\"{}\"\r")]
    [InlineData("'{}'")]
    public async Task EverySetting_ReadsLikeTheCleanOne(string form)
    {
        string secret = root["secret"];
        await File.WriteAllTextAsync(secret, $"\uFEFF{ClusterSecret.New().Reveal()}\r\n");
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(secret, UnixFileMode.UserRead);
        (string Key, string Value)[] clean =
        [
            ("Name", "n1@127.0.0.1"),
            ("Cluster", "orders"),
            ("Quorum", "n1@127.0.0.1:1,n2@127.0.0.1:2,n3@127.0.0.1:3"),
            ("Listen", "127.0.0.1:1"),
            ("Advertise", "localhost:1"),
            ("Zone", "west"),
            ("DataDirectory", Data),
            ("SecretFile", secret),
            ("CertificateFile", ""),
            ("Found", "false"),
            ("Durability", "Disk"),
            ("SessionTimeToLive", "00:00:20"),
            ("Locks:MaxRequests", "77"),
        ];
        HostApplicationBuilder builder = TestHost.Builder([
            .. clean.Select(s => ($"Paxtor:{s.Key}", Pad(form, s.Value))),
        ]);
        using IHost host = builder.AddPaxtor().Build();
        NodeSettings read = NodeSettings.Read(host.Services.GetRequiredService<IOptions<PaxtorOptions>>().Value);
        Assert.Equal(
            ("n1@127.0.0.1", "orders", "127.0.0.1:3", "127.0.0.1:1", "localhost:1", "west", Data),
            (
                read.Name,
                read.Cluster,
                read.Voters[2].Endpoint,
                read.Listen,
                read.Advertise,
                read.Zone,
                read.DataDirectory
            )
        );
        Assert.Equal(
            (false, 20, 77),
            (read.Options.Found, read.Session.TimeToLive.Seconds, read.Options.Locks.MaxRequests)
        );
    }

    [Fact]
    public async Task PaddedDirectory_OpensTheDataOfTheCleanOne()
    {
        long first = await TokenAsync(Data);
        Assert.True(await TokenAsync(Data + "\r") > first);
        Assert.Single(Directory.GetDirectories(root.Path));
    }

    [Theory]
    [InlineData("{}\r")]
    [InlineData("{} ")]
    [InlineData("{}/\r")]
    [NeedsLinux("file names that end in white space")]
    public async Task DataUnderAPaddedName_IsOpenedByThatSetting_AndNeverLeftForANewCluster(string form)
    {
        string padded = Pad(form, Data);
        long first = await StoreAsync(padded);
        Assert.True(await TokenAsync(padded) > first);
        Assert.Contains(NodeSettings.Read(Options(padded)).Warnings, static w => w.Contains("rename the directory"));
        foreach (string corrected in (string[])[Data, Data + "/", Data + "\t"])
            Assert.Contains("holds no data, but", await RefusalAsync(corrected), StringComparison.Ordinal);
    }

    [Fact]
    [NeedsLinux("file names that end in white space")]
    public async Task DataUnderBothNames_IsRefused_UnlessTheSettingIsClean()
    {
        await TokenAsync(Data);
        await StoreAsync(Data + "\r");
        Assert.Contains(@"data\r', and both", await RefusalAsync(Data + "\r"), StringComparison.Ordinal);
        Assert.Equal(Data, NodeSettings.Read(Options(Data)).DataDirectory);
    }

    [Fact]
    [NeedsLinux("file names that end in white space")]
    public async Task LinkFromThePaddedName_IsTheSameData()
    {
        long first = await TokenAsync(Data);
        Directory.CreateSymbolicLink(Data + "\r", Data);
        Assert.True(await TokenAsync(Data + "\r") > first);
    }

    [Theory]
    [InlineData("Paxtor:Cluster", "shop")]
    [InlineData("Paxtor:Found", "false")]
    [InlineData("ConnectionStrings:paxtor", "Quorum=a,b,c")]
    public async Task VariableWhoseNameBeginsWithAByteOrderMark_StopsTheStart(string key, string value)
    {
        using IHost host = TestHost.Builder([.. TestHost.InMemory(), ('\uFEFF' + key, value)]).AddPaxtor().Build();

        OptionsValidationException error = await Assert.ThrowsAsync<OptionsValidationException>(() =>
            host.StartAsync()
        );

        Assert.Contains($"{key} begins with a byte order mark", error.Message, StringComparison.Ordinal);
    }

    private static string Pad(string form, string value) => form.Replace("{}", value, StringComparison.Ordinal);

    private static PaxtorOptions Options(string directory) =>
        new() { Quorum = { PaxtorOptions.SingleQuorum }, DataDirectory = directory };

    private static async Task<string> RefusalAsync(string directory) =>
        (await Assert.ThrowsAsync<PaxtorConfigurationException>(() => TokenAsync(directory))).Message;

    private static async Task<long> TokenAsync(string directory)
    {
        await using PaxtorNode node = await PaxtorNode.StartAsync(Options(directory));
        await using LockHandle held = await node.Locks.AcquireAsync("k", Wait.Limit);
        return held.Token;
    }

    /// <summary>Leaves a voter's data under exactly this name.</summary>
    private async Task<long> StoreAsync(string directory)
    {
        string made = root["made"];
        long token = await TokenAsync(made);
        Directory.CreateDirectory(Path.GetDirectoryName(directory)!);
        Directory.Move(made, directory);
        return token;
    }
}
