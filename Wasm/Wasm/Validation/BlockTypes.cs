using Wetware.Wasm.Binary;

namespace Wetware.Wasm.Validation;

/// <summary>Converts the type immediate of a block to a function type.</summary>
internal static class BlockTypes
{
    private static readonly FunctionType Empty = new([], []);
    private static readonly FunctionType[] OneResult = MakeOneResult();

    /// <summary>The type; null if the module does not have the type that the immediate names.</summary>
    public static FunctionType? Of(ModuleDefinition module, long immediate) =>
        immediate switch
        {
            -0x40 => Empty,
            < 0 => OneResult[(int)-immediate],
            _ => immediate < module.Types.Count ? module.Types[(int)immediate] : null,
        };

    private static FunctionType[] MakeOneResult()
    {
        var types = new FunctionType[0x80];
        foreach (var type in Enum.GetValues<ValType>())
        {
            types[(int)type] = new FunctionType([], [type]);
        }

        return types;
    }
}
