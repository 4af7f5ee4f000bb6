using System.Buffers.Binary;
using System.IO.Compression;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler;

/// <summary>A robots.txt as the nodes of a crawl share it.</summary>
/// <param name="Body">
/// The file's content; empty if the site has none. If the file is unreachable, this holds the cause as UTF-8 text instead.
/// </param>
/// <param name="Problem">
/// Why the file is unreachable; <c>None</c> if it is not. If it is unreachable, the URLs of the site fail for this reason (RFC 9309,
/// section 2.3.1.4).
/// </param>
/// <param name="FreshUntil">The time at which the file must be fetched again, in milliseconds of the cluster's replicated clock.</param>
internal sealed record RobotsFile(ReadOnlyMemory<byte> Body, FetchProblem Problem, ulong FreshUntil)
{
    /// <summary>The header: 8 bytes for the time, 4 for the length and 1 for the problem. The compressed body follows.</summary>
    private const int HeadBytes = 13;

    /// <summary>Returns null if the bytes are malformed.</summary>
    public static RobotsFile? Decode(ReadOnlySpan<byte> bytes)
    {
        if (
            bytes.Length < HeadBytes
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes[8..]) is not (<= 2 * Limits.RobotsBytesMax and var length)
        )
        {
            return null;
        }

        var body = new byte[length];
        return BrotliDecoder.TryDecompress(bytes[HeadBytes..], body, out _)
            ? new RobotsFile(body, (FetchProblem)bytes[12], BinaryPrimitives.ReadUInt64LittleEndian(bytes))
            : null;
    }

    /// <summary>Encodes the file. The result fits in at most two values of the replicated key-value store.</summary>
    public byte[] Encode()
    {
        var body = Body.Span[..Math.Min(Body.Length, Limits.RobotsBytesMax + 1)];
        var bytes = new byte[HeadBytes + BrotliEncoder.GetMaxCompressedLength(body.Length)];
        Invariant.Check(BrotliEncoder.TryCompress(body, bytes.AsSpan(HeadBytes), out var written, quality: 4, window: 19));
        Invariant.Check(HeadBytes + written <= 2 * QueueLimits.ValueBytesMax);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, FreshUntil);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(8), body.Length);
        bytes[12] = (byte)Problem;
        return bytes[..(HeadBytes + written)];
    }
}
