using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Paxtor.Pool.Code;
using Paxtor.Pool.Programs;

namespace Paxtor.Pool.Tests.Code;

/// <summary>The files of an application, in memory. It records which of them are fetched.</summary>
internal sealed class TestApplication(params byte[][] contents)
{
    public CodeFile[] Files { get; } =
    [
        .. contents.Select(
            static (content, i) =>
                new CodeFile(
                    CodeFileKind.Assembly,
                    $"{i}.dll",
                    Convert.ToHexStringLower(SHA256.HashData(content)),
                    content.Length,
                    ""
                )
        ),
    ];

    /// <summary>The number of each file that was asked for.</summary>
    public ConcurrentQueue<int> Fetched { get; } = [];

    /// <summary>Writes the files into a folder, as a master has them.</summary>
    public ApplicationFiles WriteTo(string folder)
    {
        Directory.CreateDirectory(folder);
        foreach ((CodeFile file, byte[] content) in Files.Zip(contents))
            File.WriteAllBytes(Path.Combine(folder, file.Path), content);
        CodeManifest manifest = new()
        {
            Runtime = Environment.Version,
            Platform = ApplicationFiles.PlatformOfThisProcess,
            Entry = "",
            Files = Files,
        };
        return new ApplicationFiles(manifest, [.. Files.Select(f => (f, Path.Combine(folder, f.Path)))]);
    }

    /// <summary>Brings the files into a cache, as a worker does, and checks them.</summary>
    /// <param name="cache">The cache.</param>
    /// <param name="midway">Awaited after the first byte of each file, with the file's number.</param>
    public async Task BringAsync(CodeCache cache, Func<int, Task>? midway = null)
    {
        AssertComplete(await cache.BringAsync("app", Files, ReadAsync, default).WaitAsync(Wait.Limit));

        async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(
            string hash,
            [EnumeratorCancellation] CancellationToken token
        )
        {
            int number = Array.FindIndex(Files, f => f.Hash == hash);
            Fetched.Enqueue(number);
            yield return contents[number].AsMemory(0, 1);
            await (midway?.Invoke(number) ?? Task.CompletedTask);
            yield return contents[number].AsMemory(1);
        }
    }

    public void AssertComplete(IReadOnlyList<(CodeFile File, string Path)> found)
    {
        Assert.Equal(Files, found.Select(static f => f.File));
        Assert.All(found, (f, i) => Assert.True(File.ReadAllBytes(f.Path).AsSpan().SequenceEqual(contents[i])));
    }
}
