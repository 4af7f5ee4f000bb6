namespace Wetware.Wasm.Runtime;

/// <summary>The remaining fuel of a store: how many more instructions its guests may execute.</summary>
internal sealed class Fuel
{
    /// <summary>The fuel of a context that is in no store. It is too large to be used up.</summary>
    public static readonly Fuel Unlimited = new() { Left = long.MaxValue };

    public long Left;
}
