using Paxtor.Fixtures;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;

namespace Paxtor.Formats.Tests;

/// <summary>
/// Each field that a release has stored is read as <c>records.txt</c> lists it, also those that no API shows. Written
/// again, the records have the same bytes, so the nodes of that release can read what present nodes write.
/// </summary>
public sealed class RecordTests : IDisposable
{
    private readonly TempFolder folder = new();
    private readonly List<string> lines = [];
    private bool writesTheSame;

    public void Dispose() => folder.Dispose();

    [Theory]
    [MemberData(nameof(Fixture.Clusters), MemberType = typeof(Fixture))]
    public void EveryField_IsRead_AndWrittenAsItWas(string release, int voters)
    {
        Fixture fixture = new(release, voters);
        // The first release pads the lengths of nested messages, which every reader accepts.
        writesTheSame = fixture.HasStates;
        string[] directories = fixture.Unpack(folder);
        foreach (string directory in directories)
            DescribeVoter(directory, fixture);

        StoreSnapshot state = VoterDirectoryReader.Read(directories[0]).State;
        DescribeStore("store", state);
        foreach (StoreRecord record in state.Records)
        {
            (string text, byte[] written) = RecordText.Read(record.ToKeyValue());
            AssertWritten(text, record.Value.ToArray(), written);
            lines.Add($"{text} @{record.CreateRevision}/{record.ModRevision}/{record.Version}/{record.Lease:x}");
        }

        if (voters == 1)
            DescribeBackup(fixture, state);

        string expected = fixture["records.txt"];
        if (!File.Exists(expected))
        {
            File.WriteAllLines(expected, lines);
            Assert.Fail($"{expected} was missing, and is written now. Check it against listing.txt, and commit it.");
        }

        Assert.Equal(File.ReadAllText(expected), string.Concat(lines.Select(static line => line + "\n")));
    }

    private static byte[] Join(IEnumerable<ReadOnlyMemory<byte>> chunks) =>
        [.. chunks.SelectMany(static chunk => chunk.ToArray())];

    private static string Short(ReadOnlyMemory<byte> publicKey) =>
        publicKey.IsEmpty ? "" : $"{MemberKey.IdOf(publicKey.Span):x}";

    private void AssertWritten(string what, byte[] stored, byte[] written) =>
        Assert.True(
            !writesTheSame || stored.SequenceEqual(written),
            $"{what}\nstored:  {Convert.ToHexString(stored)}\nwritten: {Convert.ToHexString(written)}"
        );

    private void DescribeVoter(string directory, Fixture fixture)
    {
        byte[] meta = File.ReadAllBytes(Path.Combine(directory, "meta"));
        using PhysicalDisk disk = PhysicalDisk.OpenDirectory(directory);
        StoredIdentity identity = Assert.IsType<StoredIdentity>(IdentityStore.Load(disk));
        IdentityStore.Save(disk, identity);
        AssertWritten("meta", meta, File.ReadAllBytes(Path.Combine(directory, "meta")));
        lines.Add(
            $"voter {identity.NodeName} id={identity.NodeId:x} cluster={identity.ClusterId:x} {identity.State}"
                + $" lists={identity.HasLists} removed={identity.IsRemoved} onlyJoins={identity.OnlyJoins}"
                + $" joined={identity.JoinedIndex}/{identity.JoinedTerm}"
                + $" key={(fixture.HasStates ? Short(MemberKey.Load(disk).PublicKey) : "")}"
        );
        lines.AddRange(
            identity.Voters.Select(static v => $"  founder {v.Name} id={v.Id:x} {v.EndPoint} key={Short(v.PublicKey)}")
        );
        DescribeMembers("joined", identity.Joined);

        using VoterStorage storage = VoterStorage.Open(disk, new StorageOptions(), identity);
        RecoveredState recovered = Assert.IsType<RecoveredState>(storage.Recovered);
        Assert.Empty(recovered.Notes);
        SnapshotData snapshot = Assert.IsType<SnapshotData>(recovered.Snapshot);
        RaftEntry[] log = recovered.Entries.ToArray();
        lines.Add(
            $"  term={recovered.HardState.Term} vote={recovered.HardState.Vote:x}"
                + $" snapshot={snapshot.Meta.Index}/{snapshot.Meta.Term}"
                + $" log={log[0].Index}/{log[0].Term}..{log[^1].Index}/{log[^1].Term}"
                + $" bytes={log.Sum(static entry => entry.Data.Length)}"
        );
        DescribeMembers("snapshot", snapshot.Meta.Configuration.Data);
        foreach (RaftEntry entry in log.Where(static entry => entry.Kind == RaftEntryKind.Configuration))
            DescribeMembers($"entry {entry.Index}", entry.Data);

        StoreSnapshot state = StoreSnapshotReader.Read(snapshot.Chunks);
        DescribeStore("  snapshot", state);
        AssertWritten("store contents", Join(snapshot.Chunks), Join(state.Encode()));
        byte[] header = SnapshotFormat.Header(snapshot, identity.ClusterId);
        string file = Path.Combine(directory, SnapshotFormat.Name(snapshot.Meta.Index, snapshot.Meta.Term));
        AssertWritten("snapshot header", File.ReadAllBytes(file)[..header.Length], header);
    }

    private void DescribeMembers(string place, ReadOnlyMemory<byte> data)
    {
        if (data.IsEmpty)
            return;
        QuorumMembers list = QuorumMembers.Read(data.Span);
        AssertWritten(place, data.ToArray(), list.ToBytes());
        lines.Add(
            $"  members of {place}: level={list.Level} goal={string.Join(',', list.Goal)} forced={list.IsForced}"
                + $" readmit={list.ReadmitAfter} replace={list.ReplaceAfter}"
        );
        lines.AddRange(
            list.Members.Select(static m =>
                $"    {m.Name} id={m.Id:x} {m.Endpoint} key={Short(m.PublicKey)} {m.Zone} votes={m.IsVoter}"
                + $" leaves={m.IsLeaving}"
            )
        );
    }

    private void DescribeStore(string place, StoreSnapshot state) =>
        lines.Add(
            $"{place} revision={state.Revision} grants={state.Grants} compacted={state.CompactedRevision}"
                + $" hash={state.StateHash:x} keys={state.Records.Length} changes={state.Changes.Length} leases="
                + string.Join(',', state.Leases.Select(static l => $"{l.Id:x}/{l.TimeToLiveSeconds}/{l.Grant}"))
        );

    private void DescribeBackup(Fixture fixture, StoreSnapshot store)
    {
        var (takenAt, revision, chunks, hasSmallTokens) = BackupFile.Read(fixture["backup"]);
        lines.Add($"backup taken={takenAt.ToUnixTimeMilliseconds()} revision={revision} smallTokens={hasSmallTokens}");
        Assert.Equal(
            store.Records.Where(static record => record.Lease == 0).Where(IsCopied).Select(KeyAndValue),
            StoreSnapshotReader.Read(chunks).Records.Where(IsCopied).Select(KeyAndValue)
        );
        BackupFile.Write(folder["backup"], takenAt, revision, chunks);
        AssertWritten("backup", File.ReadAllBytes(fixture["backup"]), File.ReadAllBytes(folder["backup"]));

        // A backup rewrites the records of queues, which QueueAssert checks.
        static bool IsCopied(StoreRecord record) => !RecordText.IsOfQueue(record.Key);

        static string KeyAndValue(StoreRecord record) =>
            $"{Convert.ToHexString(record.Key)} {Convert.ToHexString(record.Value)}";
    }
}
