namespace Wetware.Wasm.Runtime.Simd;

/// <summary>Marks a method as the implementation of a vector instruction.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class SimdAttribute(int code, int lanes = 0) : Attribute
{
    /// <summary>The opcode after the prefix 0xfd.</summary>
    public int Code { get; } = code;

    /// <summary>The number of lanes that the lane immediate can select; 0 without one.</summary>
    public int Lanes { get; } = lanes;
}
