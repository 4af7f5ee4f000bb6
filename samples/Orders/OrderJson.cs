using System.Text.Json;
using System.Text.Json.Serialization;

namespace Wetware.Samples.Orders;

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(Order))]
internal sealed partial class OrderJson : JsonSerializerContext;
