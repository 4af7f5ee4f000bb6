using System.Globalization;
using System.Text;

namespace Wetware.Protocol.Queues;

/// <summary>The keys with the positions of a queue's readers. They are in the placement group (shard) of the queue.</summary>
internal static class ReaderKeys
{
    /// <summary>The prefix of a queue's reader keys. Each key continues with the name of a reader group.</summary>
    public static string Prefix(string queue) => $"readers/{queue}/";

    /// <summary>Encodes a position with the queue's id, which distinguishes the queue from a deleted one with the same name.</summary>
    public static byte[] Encode(QueueId queue, ulong position) =>
        Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{queue.Value}:{position}"));

    /// <summary>Returns null if the value is not a position in this queue.</summary>
    public static ulong? Decode(QueueId queue, ReadOnlySpan<byte> value) =>
        value.IndexOf((byte)':') is > 0 and var colon
        && uint.TryParse(value[..colon], CultureInfo.InvariantCulture, out var number)
        && number == queue.Value
        && ulong.TryParse(value[(colon + 1)..], CultureInfo.InvariantCulture, out var position)
            ? position
            : null;
}
