using System.Text.Json;
using Wetware.Capnp.Dynamic;
using Wetware.Capnp.Standard.Generated;

namespace Wetware.Capnp.Json;

/// <summary>The struct <c>Value</c> of json.capnp, which stands for any JSON.</summary>
internal static class JsonValues
{
    /// <summary>Whether a schema describes json.capnp's <c>Value</c>. Any schema can claim that id, so the size is checked too.</summary>
    public static bool Describes(StructSchema schema) => schema.Id == Value.TypeId && schema.Size == SizeOf<Value.Builder>();

    public static void Fill(JsonElement json, Value.Builder target, CodecBudget budget)
    {
        switch (json.ValueKind)
        {
            case JsonValueKind.True or JsonValueKind.False:
                target.Boolean = json.GetBoolean();
                break;
            case JsonValueKind.Number:
                target.Number = BitConverter.UInt64BitsToDouble(ScalarText.Parse(json.GetRawText(), TypeKind.Float64));
                break;
            case JsonValueKind.String:
                target.SetString(budget.Text(JsonScalars.Text(json)));
                break;
            case JsonValueKind.Array:
                budget.Structs(SizeOf<Value.Builder>(), json.GetArrayLength());
                var elements = target.InitArray(json.GetArrayLength());
                foreach (var (i, element) in json.EnumerateArray().Index())
                {
                    Fill(element, elements[i], budget);
                }

                break;
            case JsonValueKind.Object:
                budget.Structs(SizeOf<Value.Field.Builder>(), json.GetPropertyCount());
                var fields = target.InitObject(json.GetPropertyCount());
                foreach (var (i, property) in json.EnumerateObject().Index())
                {
                    fields[i].SetName(budget.Text(JsonScalars.Name(property)));
                    budget.Words(SizeOf<Value.Builder>().TotalWords);
                    Fill(property.Value, fields[i].InitValue(), budget);
                }

                break;
            default:
                target.SetNull();
                break;
        }
    }

    private static StructSize SizeOf<T>()
        where T : struct, IStructBuilder<T> => T.Size;
}
