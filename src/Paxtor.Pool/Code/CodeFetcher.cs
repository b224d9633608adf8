using Paxtor.Pool.Members;
using Paxtor.Pool.Programs;
using Paxtor.Transport;

namespace Paxtor.Pool.Code;

/// <summary>Fetches the files of the application from the master into the cache of a member.</summary>
internal static class CodeFetcher
{
    /// <summary>Fetches files of the program that started a pool from its master.</summary>
    /// <param name="node">A member of the pool.</param>
    /// <param name="cache">Keeps the files.</param>
    /// <param name="choose">Returns the files to fetch.</param>
    public static async Task<ApplicationFiles> FetchAsync(
        PoolNode node,
        CodeCache cache,
        Func<CodeManifest, IReadOnlyList<CodeFile>> choose
    )
    {
        IMasterCode source = SourceOf(node);
        CodeManifest all = await source.GetManifestAsync().ConfigureAwait(false);
        string host = NodeName.HostOf(node.Name);
        // On the master's own host, compression would only take time.
        Task<IReadOnlyList<(CodeFile, string)>> bringing =
            host != NodeName.HostOf(node.Master)
                ? cache.BringTogetherAsync(all.Hash, choose(all), ReadPacked, default)
                : cache.BringAsync(all.Hash, choose(all), source.ReadAsync, default);
        return new ApplicationFiles(all, await bringing.ConfigureAwait(false));

        IAsyncEnumerable<ReadOnlyMemory<byte>> ReadPacked(string[] hashes, CancellationToken token) =>
            PackedCode.UnpackAsync(source.PackAsync(host, hashes, token), token);
    }

    /// <summary>Returns the master's side. For a stream, the timeout limits the time between two items.</summary>
    public static IMasterCode SourceOf(PoolNode node) =>
        node.GetNamed<IMasterCode>(IMasterCode.Name, node.Master, TimeSpan.FromMinutes(2));
}
