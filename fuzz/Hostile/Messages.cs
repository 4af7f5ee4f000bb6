using Wetware.Capnp;
using Wetware.Core;
using Wetware.Rpc.Vat.Generated;

namespace Wetware.Fuzz.Hostile;

/// <summary>Fills in messages of the RPC protocol.</summary>
internal static class Messages
{
    private const int TextBytesMax = 2_000;

    /// <summary>Fills in a call of a method of an imported object.</summary>
    /// <returns>Its parameters.</returns>
    public static Payload.Builder FillCallOfImport(Message.Builder message, uint question, uint import, ulong interfaceId, ushort method)
    {
        var call = message.InitCall();
        (call.QuestionId, call.InterfaceId, call.MethodId) = (question, interfaceId, method);
        var target = call.InitTarget();
        target.ImportedCap = import;
        return call.InitParams();
    }

    /// <summary>Fills in a call of a method on the answer to a question.</summary>
    /// <returns>Its parameters.</returns>
    public static Payload.Builder FillCall(
        Message.Builder message,
        uint question,
        uint target,
        ulong interfaceId,
        ushort method,
        params ReadOnlySpan<ushort> path
    )
    {
        var call = message.InitCall();
        (call.QuestionId, call.InterfaceId, call.MethodId) = (question, interfaceId, method);
        var promised = call.InitTarget().InitPromisedAnswer();
        promised.QuestionId = target;
        var transform = promised.InitTransform(path.Length);
        for (var i = 0; i < path.Length; i++)
        {
            var step = transform[i];
            step.GetPointerField = path[i];
        }

        return call.InitParams();
    }

    /// <summary>Fills in results with one field of data.</summary>
    public static void FillAnswer(Message.Builder message, uint question, byte[] data)
    {
        var returned = message.InitReturn();
        returned.AnswerId = question;
        returned.InitResults().Content.InitStruct(new StructSize(0, 1)).GetPointer(0).SetData(data);
    }

    /// <summary>Fills in parameters of no particular type, with capabilities that this peer hosts.</summary>
    public static void FillAnything(Payload.Builder parameters, ref Prng random)
    {
        var hosted = random.Between(0, 2);
        Fill(parameters.Content, ref random, hosted, depth: 0);
        var table = parameters.InitCapTable(hosted);
        for (var i = 0; i < hosted; i++)
        {
            var capability = table[i];
            capability.SenderHosted = (uint)random.Below(1000) + 1;
        }
    }

    private static void Fill(PointerBuilder pointer, ref Prng random, int hosted, int depth)
    {
        var content = pointer.InitStruct(new StructSize(4, 4));
        for (var i = 0; i < 4; i++)
        {
            content.SetUInt64(i, random.Chance(0.5) ? random.Below(4) : random.Next());
            var field = content.GetPointer(i);
            switch (random.Below(depth > 3 ? 3UL : 6UL))
            {
                case 0:
                    field.SetText(new string('a', (int)random.Below(TextBytesMax)));
                    break;
                case 1 when hosted > 0:
                    field.SetCapabilityIndex((uint)random.Below((ulong)hosted));
                    break;
                case 2:
                    field.SetData(new byte[(int)random.Below(TextBytesMax)]);
                    break;
                case 3:
                    Fill(field, ref random, hosted, depth + 1);
                    break;
                case 4:
                    // A list of empty structs takes one word on the wire, but claims half a billion elements.
                    field.InitStructList(default, (1 << 29) - 1);
                    break;
                default:
                    break;
            }
        }
    }
}
