using System.IO.Compression;
using Wetware.Core;
using Wetware.Core.Files;

namespace Wetware.Crawler.Fetch;

/// <summary>The bytes of a response, up to a limit.</summary>
/// <param name="Bytes">The bytes.</param>
/// <param name="IsCut">Whether the body is incomplete: it exceeded a limit, or the server sent only a part of it.</param>
internal readonly record struct Body(ArraySegment<byte> Bytes, bool IsCut)
{
    private const int GzipBytesMin = 20;

    public bool IsGzip => Bytes.AsSpan() is [0x1F, 0x8B, ..];

    /// <summary>
    /// Reads a stream, up to a limit. The length that a server announces is trusted for allocation only after the first 64 KiB have
    /// arrived.
    /// </summary>
    public static async ValueTask<Body> ReadAsync(
        Stream stream,
        long? expected,
        int bytesMax,
        BodyPermit? permit,
        CancellationToken cancellationToken
    )
    {
        ArraySegment<byte> buffer = GC.AllocateUninitializedArray<byte>(
            (int)Math.Min(expected ?? (16 << 10), Math.Min(bytesMax, 64 << 10)) + 1
        );
        var (count, isWhole) = (0, false);
        while (
            !isWhole
            && count <= bytesMax
            && await stream.ReadAsync(buffer.AsMemory(count), cancellationToken).ConfigureAwait(false) is > 0 and var read
        )
        {
            count += read;
            if (count < buffer.Count || count > bytesMax)
            {
                continue;
            }

            var wanted = expected >= count ? expected.Value : 4L << int.Log2(count);
            var length = (int)Math.Min(wanted, bytesMax) + 1;
            if (permit?.TryGrow(length - count) != false)
            {
                buffer = permit?.Resize(buffer, length) ?? Resize(buffer.Array!, length);
                continue;
            }

            // The memory budget is used up, and slow downloads may hold it for long. So spill to a temporary file, and wait for memory only
            // if the file cannot grow either.
            using var rest = new SpilledBytes(permit.Budget, permit.Account);
            isWhole = await rest.FillAsync(stream, bytesMax + 1 - count, cancellationToken).ConfigureAwait(false);
            length = Math.Max(isWhole ? 0 : length, count + rest.Count + 1);
            var room = isWhole ? permit.HoldAsync(length > Limits.SmallBodyBytesMax) : permit.GrowAsync(length - count, cancellationToken);
            await room.ConfigureAwait(false);
            buffer = permit.Resize(buffer, Math.Min(length, bytesMax + 1));
            rest.CopyTo(buffer.AsSpan(count));
            count += rest.Count;
        }

        Invariant.Check(count <= bytesMax + 1);
        return new Body(buffer[..Math.Min(count, bytesMax)], count > bytesMax);
    }

    /// <summary>
    /// Undoes content codings, the last one first (RFC 9110, section 8.4). Returns null if the bytes cannot be decoded with those codings.
    /// </summary>
    public async ValueTask<Body?> DecodeAsync(string codings, int bytesMax, BodyPermit? permit)
    {
        var names = codings.ToLowerInvariant().Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var most = (int)Math.Min(bytesMax, Math.Max((long)Bytes.Count * Limits.DecompressionRatioMax, Limits.DecompressedBytesMin));
        var body = this;
        try
        {
            for (var at = names.Length - 1; at >= 0 && body.Bytes.Count > 0; at--)
            {
                using var source = new Source(body.Bytes);
                using var decoder = body.Open(names[at], source);

                // An unknown coding is ignored unless the body is binary, because some servers put a charset or "none" in the header and
                // send plain text.
                if (at >= Limits.CodingsMax || (decoder is null && names[at] != "identity" && ContentType.IsBinary(body.Bytes)))
                {
                    return null;
                }

                var decoded = decoder is null
                    ? body
                    : await ReadAsync(decoder, body.Bytes.Count * 5L, most, permit, CancellationToken.None).ConfigureAwait(false);
                var isTruncated = source.IsDrained && decoder is not Zstd && !body.EndsGzipOf(decoded);
                if (isTruncated && decoded.Bytes.Count == 0)
                {
                    return null;
                }

                body = decoded with { IsCut = body.IsCut || decoded.IsCut || isTruncated };
            }
        }
        catch (Exception failure) when (failure is InvalidDataException or InvalidOperationException or IOException)
        {
            return null;
        }

        return body;
    }

    private static byte[] Resize(byte[] buffer, int length)
    {
        Array.Resize(ref buffer, length);
        return buffer;
    }

    /// <summary>
    /// Whether the bytes end with a plausible gzip trailer, which holds the decoded length (RFC 1952). The gzip decoder always reads on to
    /// look for another member, so running out of input does not prove truncation.
    /// </summary>
    private bool EndsGzipOf(Body decoded) =>
        IsGzip
        && Bytes.Count >= GzipBytesMin
        && System.Buffers.Binary.BinaryPrimitives.ReadUInt32LittleEndian(Bytes.AsSpan(^4)) is var length
        && length <= decoded.Bytes.Count
        && (length > 0 || decoded.Bytes.Count == 0);

    private Stream? Open(string coding, Source source)
    {
        switch (coding)
        {
            // Without the gzip signature, the coding is treated as unknown, because the body may be plain text.
            case "gzip" or "x-gzip" when IsGzip:
                return new GZipStream(source, CompressionMode.Decompress);
            case "deflate" when Bytes.AsSpan() is [var method, var flags, ..] && (method & 15) == 8 && ((method << 8) | flags) % 31 == 0:
                return new ZLibStream(source, CompressionMode.Decompress);
            case "deflate":
                return new DeflateStream(source, CompressionMode.Decompress);
            case "br":
                return new BrotliStream(source, CompressionMode.Decompress);
            case "zstd":
                return new Zstd(source, IsCut);
            default:
                return null;
        }
    }

    /// <summary>Decodes zstd. Unlike the other decoders, it throws at truncated input, unless the body is known to be cut.</summary>
    private sealed class Zstd(Source source, bool isCut) : SequentialStream(FileAccess.Read)
    {
        /// <summary>RFC 9659: a decoder of the content coding zstd needs a window of at most 8 MiB.</summary>
        private const int WindowBitsMax = 23;

        private readonly ZstandardStream _decoder = new(source, new ZstandardDecompressionOptions { MaxWindowLog2 = WindowBitsMax });

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            try
            {
                return await _decoder.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
            }
            catch (InvalidDataException) when (isCut && source.IsDrained)
            {
                return 0;
            }
        }

        protected override void Dispose(bool disposing)
        {
            _decoder.Dispose();
            base.Dispose(disposing);
        }
    }

    /// <summary>
    /// An input stream that records whether a decoder tried to read past its end. .NET's decoders do not report truncated input as an
    /// error.
    /// </summary>
    private sealed class Source(ArraySegment<byte> bytes) : MemoryStream(bytes.Array!, bytes.Offset, bytes.Count)
    {
        public bool IsDrained { get; private set; }

        public override ValueTask<int> ReadAsync(Memory<byte> destination, CancellationToken cancellationToken = default)
        {
            IsDrained |= Position == Length && !destination.IsEmpty;
            return base.ReadAsync(destination, cancellationToken);
        }
    }
}
