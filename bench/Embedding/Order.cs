using System.Text.Json;
using System.Text.Json.Serialization;
using Wetware.Client;

namespace Wetware.Bench.Embedding;

/// <summary>The typed message of the applications that embed a node.</summary>
internal sealed partial record Order(Guid Id, string Item, int Quantity, decimal Price, string Note)
{
    /// <summary>An order whose JSON has about the size of a payload.</summary>
    public static Order Like(ReadOnlySpan<byte> payload) =>
        new(Guid.NewGuid(), "item 1234", Quantity: 2, Price: 19.9m, Note: Convert.ToBase64String(payload[..(payload.Length * 7 / 16)]));

    public static JsonPayloadSerializer<Order> Serializer() => new(OrderJson.Default.Order);

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, OrderJson.Default.Order);

    [JsonSerializable(typeof(Order))]
    private sealed partial class OrderJson : JsonSerializerContext;
}
