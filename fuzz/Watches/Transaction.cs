using System.Text.Json;

namespace Wetware.Fuzz.Watches;

/// <summary>Writes its id to two keys and itself to the journal, if a key still has an expected id. Id 0 only reads that key.</summary>
internal sealed record Transaction(int Id, int Condition, int Expected = 0, int First = 0, int Second = 0)
{
    public const int Keys = 3;
    public const int LastId = int.MaxValue;

    public static Transaction Decode(ReadOnlyMemory<byte> payload) => JsonSerializer.Deserialize<Transaction>(payload.Span)!;

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this);
}
