using System.Globalization;
using Wetware.Wasm;

namespace Wetware.Fuzz.Wasm;

/// <summary>The result of a call, in the notation of all engines: the bits of the value, "nan", or "trap" with its kind.</summary>
internal static class Outcome
{
    /// <summary>
    /// Returns the outcome of a call, with the fuel used unless it traps. At a trap, the counts differ: the managed engine charges fuel in
    /// advance, and Wasmtime afterwards.
    /// </summary>
    public static string Of(IInstance instance, string function, Value[] arguments)
    {
        try
        {
            var fuel = instance.Store.FuelLeft;
            var value = instance.Call(function, arguments)[0];
            var text = value.Type switch
            {
                ValType.I32 => value.AsI32().ToString(CultureInfo.InvariantCulture),
                ValType.I64 => value.AsI64().ToString(CultureInfo.InvariantCulture),
                ValType.F32 => float.IsNaN(value.AsF32())
                    ? "nan"
                    : BitConverter.SingleToInt32Bits(value.AsF32()).ToString(CultureInfo.InvariantCulture),
                _ => double.IsNaN(value.AsF64())
                    ? "nan"
                    : BitConverter.DoubleToInt64Bits(value.AsF64()).ToString(CultureInfo.InvariantCulture),
            };
            return fuel is null ? text : $"{text},fuel={fuel - instance.Store.FuelLeft}";
        }
        catch (TrapException trap)
        {
            // Wasmtime does not distinguish an undefined element from a table access out of bounds.
            return $"trap:{(trap.Kind == TrapKind.UndefinedElement ? TrapKind.TableOutOfBounds : trap.Kind)}";
        }
    }

    /// <summary>The checksum of a memory, computed like in <see cref="NodeEngine"/>.</summary>
    public static string Sum(IInstance instance)
    {
        uint sum = 0;
        instance.TrySpan(0, (uint)instance.MemoryBytes, out var memory);
        foreach (var part in memory)
        {
            sum = (sum * 31) + part;
        }

        return sum.ToString(CultureInfo.InvariantCulture);
    }
}
