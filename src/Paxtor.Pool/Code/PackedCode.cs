using System.Buffers;
using System.IO.Compression;
using System.Runtime.CompilerServices;

namespace Paxtor.Pool.Code;

/// <summary>
/// The format in which code travels to other hosts. Each block of each file is a Brotli stream of its own. These follow
/// one another without headers, and are cut into pieces anywhere. The manifest tells where each file ends.
/// </summary>
internal static class PackedCode
{
    /// <summary>The length of a block before compression.</summary>
    public const int BlockBytes = 1 << WindowBits;

    private const int WindowBits = 20;

    /// <summary>About as fast as a gigabit link. Higher qualities save a tenth, at a third of the speed.</summary>
    private const int Quality = 2;

    public static byte[] Pack(ReadOnlySpan<byte> block)
    {
        byte[] packed = ArrayPool<byte>.Shared.Rent(BrotliEncoder.GetMaxCompressedLength(block.Length));
        try
        {
            return BrotliEncoder.TryCompress(block, packed, out int length, Quality, WindowBits)
                ? packed[..length]
                : throw new InvalidOperationException("Brotli exceeded its own bound for the compressed length.");
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(packed);
        }
    }

    /// <summary>
    /// Returns the content, in chunks of a bounded size that are valid until the next one is read. Each piece yields at
    /// least one chunk, which may be empty, so that the reader sees all progress.
    /// </summary>
    /// <exception cref="JobCodeException">The pieces are not in this format.</exception>
    public static async IAsyncEnumerable<ReadOnlyMemory<byte>> UnpackAsync(
        IAsyncEnumerable<ReadOnlyMemory<byte>> pieces,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        byte[] chunk = new byte[64 * 1024];
        BrotliDecoder decoder = default;
        try
        {
            await foreach (
                ReadOnlyMemory<byte> piece in pieces.WithCancellation(cancellationToken).ConfigureAwait(false)
            )
            {
                ReadOnlyMemory<byte> rest = piece;
                OperationStatus status;
                do
                {
                    status = decoder.Decompress(rest.Span, chunk, out int consumed, out int written);
                    if (status == OperationStatus.InvalidData)
                        throw new JobCodeException("The master's code could not be decompressed. Restart the pool.");
                    if (status == OperationStatus.Done)
                    {
                        decoder.Dispose();
                        decoder = default;
                    }

                    rest = rest[consumed..];
                    yield return chunk.AsMemory(0, written);
                } while (status == OperationStatus.DestinationTooSmall || !rest.IsEmpty);
            }
        }
        finally
        {
            decoder.Dispose();
        }
    }
}
