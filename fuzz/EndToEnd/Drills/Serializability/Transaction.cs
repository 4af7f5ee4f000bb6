using System.Text.Json;

namespace Wetware.Fuzz.EndToEnd.Drills.Serializability;

/// <summary>
/// A conditional transaction. If the key <c>Condition</c> still has the value <c>Expected</c>, it writes its id to the keys <c>First</c>
/// and <c>Second</c>, and publishes itself to the journal queue and to one of two lane queues. With id 0, it only reads the key
/// <c>Condition</c>.
/// </summary>
internal sealed record Transaction(int Id, int Condition, int Expected = 0, int First = 0, int Second = 0)
{
    public const int Keys = 3;
    public const int LastId = int.MaxValue;

    /// <summary>The index of the lane queue to which it is published.</summary>
    public int Lane => First % 2;

    public static Transaction Decode(ReadOnlyMemory<byte> payload) => JsonSerializer.Deserialize<Transaction>(payload.Span)!;

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this);
}
