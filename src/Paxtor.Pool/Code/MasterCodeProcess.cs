using Paxtor.Pool.Files;
using Paxtor.Pool.Members;
using Paxtor.Pool.Programs;

namespace Paxtor.Pool.Code;

/// <inheritdoc cref="IMasterCode"/>
[Process("paxtor.pool.mastercode")]
internal sealed class MasterCodeProcess : IMasterCode
{
    private readonly PoolNode node;
    private readonly CodeSender sender;

    /// <param name="node">
    /// The member. Other members can start this class on every node, and an attached node must not show its program.
    /// </param>
    public MasterCodeProcess(PoolNode node)
    {
        if (!node.IsMaster)
            throw new PoolException($"{node.Name} is not the master. Members get code from the master only.");
        this.node = node;
        sender = new CodeSender(node.Copies, node.Time);
    }

    private ApplicationFiles Files => node.Application ?? ApplicationFiles.OfThisProcess();

    public ValueTask<CodeManifest> GetManifestAsync() => new(Files.Manifest);

    public IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(string hash, CancellationToken cancellationToken) =>
        FileChunks.ReadAsync(Files.PathOf(hash), 0, cancellationToken);

    public IAsyncEnumerable<ReadOnlyMemory<byte>> PackAsync(
        string host,
        string[] hashes,
        CancellationToken cancellationToken
    ) => sender.SendAsync(host, [.. hashes.Select(Files.Find)], cancellationToken);
}

/// <summary>
/// Serves the code of the master's application. A process on the master, with the name <see cref="Name"/>.
/// </summary>
[ProcessContract("paxtor.pool.code.v1")]
internal interface IMasterCode
{
    public const string Name = "paxtor.pool.code";

    /// <summary>Returns the list of the files.</summary>
    [ContractMethod("manifest")]
    ValueTask<CodeManifest> GetManifestAsync();

    /// <summary>Reads a file of the manifest. Other files are refused.</summary>
    [ContractMethod("read")]
    IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(string hash, CancellationToken cancellationToken);

    /// <summary>Reads files of the manifest as <see cref="PackedCode"/>. Other files are refused.</summary>
    /// <param name="host">The host that asks, for the report of progress.</param>
    /// <param name="hashes">The files, in the order in which they are sent.</param>
    /// <param name="cancellationToken">Ends the stream.</param>
    [ContractMethod("pack")]
    IAsyncEnumerable<ReadOnlyMemory<byte>> PackAsync(string host, string[] hashes, CancellationToken cancellationToken);
}
