using System.Text.Json;

namespace Wetware.Fuzz.EndToEnd.Drills.Serializability;

/// <summary>Writes its id to two keys and itself to the journal and to one of two further queues, if a key still has an expected id. Id 0 only reads that key.</summary>
internal sealed record Transaction(int Id, int Condition, int Expected = 0, int First = 0, int Second = 0)
{
    public const int Keys = 3;
    public const int LastId = int.MaxValue;

    /// <summary>Which of the further queues gets it.</summary>
    public int Lane => First % 2;

    public static Transaction Decode(ReadOnlyMemory<byte> payload) => JsonSerializer.Deserialize<Transaction>(payload.Span)!;

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this);
}
