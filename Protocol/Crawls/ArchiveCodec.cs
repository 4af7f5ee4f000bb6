using Wetware.Capnp;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Protocol.Crawls;

/// <summary>
/// Divides a crawl's archived responses into messages of a queue. An instance joins the messages again for one reader. The schema is in
/// <c>crawl.capnp</c>.
/// </summary>
internal sealed class ArchiveCodec
{
    /// <summary>
    /// The maximum bytes of WARC records in one queue message, so that the messages buffered for a slow reader take little memory.
    /// </summary>
    public const int PartBytes = 248 << 10;

    /// <summary>The maximum bytes of WARC records for one response: twice the largest body. A longer response is skipped.</summary>
    private const int RecordBytesMax = 256 << 20;

    private readonly List<byte> _records = [];

    /// <summary>
    /// Splits a response into queue messages. With <paramref name="isEarly"/>, the parts are enqueued in advance ("early parts"), and a
    /// later message refers to them by offset. Otherwise, one transaction must enqueue all parts.
    /// </summary>
    public static List<byte[]> Encode(ArchivedResponse response, bool isEarly)
    {
        var parts = new List<byte[]>();
        for (var start = 0; start < response.Records.Length; start += PartBytes)
        {
            using var message = new MessageBuilder();
            var wire = message.InitRoot<Generated.ArchivePart.Builder>();
            var end = Math.Min(start + PartBytes, response.Records.Length);
            wire.SetUrl(response.Url);
            wire.FetchedAt = response.FetchedAt;
            wire.Status = (ushort)response.Status;
            wire.SetMediaType(response.MediaType);
            wire.SetDigest(response.Digest);
            wire.ResponseLength = response.ResponseLength;
            wire.Start = start;
            wire.IsEarly = isEarly;
            wire.IsLast = end == response.Records.Length;
            wire.SetRecords(response.Records.Span[start..end]);
            parts.Add(message.ToArray());
            Invariant.Check(parts[^1].Length <= QueueLimits.PayloadBytesMax);
        }

        return parts;
    }

    /// <summary>Creates the message that refers to parts that were enqueued earlier, by their offsets.</summary>
    public static byte[] Refer(IReadOnlyList<ulong> offsets)
    {
        using var message = new MessageBuilder();
        var list = message.InitRoot<Generated.ArchivePart.Builder>().InitEarlyParts(offsets.Count);
        for (var i = 0; i < offsets.Count; i++)
        {
            list[i] = offsets[i];
        }

        return message.ToArray();
    }

    /// <summary>
    /// Decides what a reader receives for a stored message. Returns the offsets of the early parts if the message refers to some, an empty
    /// array if it is itself an early part and must be skipped, and null if it is delivered as it is.
    /// </summary>
    /// <exception cref="DecodeException">The message is malformed.</exception>
    public static ulong[]? PartsInPlaceOf(ReadOnlyMemory<byte> stored)
    {
        using var message = new MessageReader();
        message.Open(stored);
        var wire = message.GetRoot<Generated.ArchivePart.Reader>();
        return wire.IsEarly || wire.HasEarlyParts ? [.. wire.EarlyParts] : null;
    }

    /// <summary>
    /// Takes the next message, and returns the response that it completes. A response whose start was not read is skipped.
    /// </summary>
    /// <exception cref="WetwareException">The message is malformed.</exception>
    public ArchivedResponse? Take(ReadOnlyMemory<byte> part)
    {
        using var message = new MessageReader();
        try
        {
            message.Open(part);
            return Take(message.GetRoot<Generated.ArchivePart.Reader>());
        }
        catch (DecodeException failure)
        {
            throw new WetwareException("the node sent a malformed part of an archive", failure);
        }
    }

    private ArchivedResponse? Take(Generated.ArchivePart.Reader wire)
    {
        if (wire.Start != _records.Count || wire.Start > RecordBytesMax)
        {
            _records.Clear();
            return null;
        }

        _records.AddRange(wire.Records.Span);
        if (!wire.IsLast)
        {
            return null;
        }

        var records = _records.ToArray();
        _records.Clear();
        return new(
            wire.Url.ToString(),
            wire.FetchedAt,
            wire.Status,
            wire.MediaType.ToString(),
            wire.Digest.ToString(),
            records,
            wire.ResponseLength
        );
    }
}
