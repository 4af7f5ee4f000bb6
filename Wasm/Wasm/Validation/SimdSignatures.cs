using System.Reflection;
using Wetware.Wasm.Binary;
using Wetware.Wasm.Runtime;
using Wetware.Wasm.Runtime.Simd;

namespace Wetware.Wasm.Validation;

/// <summary>
/// The vector instructions that are implemented by one method each, by opcode. The method's signature is the instruction's type, so the
/// validator and the compiler always agree. An int parameter named "lane" receives the instruction's lane immediate, and is not an operand.
/// </summary>
internal static class SimdSignatures
{
    private const int Codes = 256;

    /// <summary>From this opcode on, every vector instruction is implemented by one method.</summary>
    private const int FirstPlain = 0x60;

    private static readonly Type[] Homes =
    [
        typeof(SimdBits),
        typeof(SimdLanes),
        typeof(SimdCompare),
        typeof(SimdInt8),
        typeof(SimdInt16),
        typeof(SimdInt32),
        typeof(SimdInt64),
        typeof(SimdFloat),
        typeof(SimdConvert),
        typeof(SimdLoad),
    ];

    private static readonly Lazy<SimdInstruction?[]> Table = new(Build);

    public static SimdInstruction Of(int opcode) => Table.Value[opcode & (Codes - 1)]!;

    private static SimdInstruction?[] Build()
    {
        var table = new SimdInstruction?[Codes];
        foreach (var home in Homes)
        {
            foreach (var method in home.GetMethods(BindingFlags.Static | BindingFlags.NonPublic | BindingFlags.Public))
            {
                if (method.GetCustomAttribute<SimdAttribute>() is { } simd)
                {
                    Core.Invariant.Check(table[simd.Code] is null);
                    table[simd.Code] = Describe(method, simd);
                }
            }
        }

        for (var code = FirstPlain; code < Codes; code++)
        {
            Core.Invariant.Check((table[code] is null) == FreeSimdCodes.Contains(code));
        }

        return table;
    }

    private static SimdInstruction Describe(MethodInfo method, SimdAttribute simd)
    {
        var parameters = method.GetParameters();
        var lanes = parameters.Any(static parameter => parameter.Name == "lane") ? simd.Lanes : 0;
        var types = parameters
            .Where(static parameter => parameter.Name != "lane")
            .Select(static parameter => DelegateShape.ValueType(parameter.ParameterType));
        return new SimdInstruction(method, [.. types], DelegateShape.ValueType(method.ReturnType), lanes);
    }
}
