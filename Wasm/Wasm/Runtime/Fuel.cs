namespace Wetware.Wasm.Runtime;

/// <summary>The remaining instructions of a store's guests.</summary>
internal sealed class Fuel
{
    /// <summary>The fuel of a context that is in no store. It is too large to be used up.</summary>
    public static readonly Fuel Unlimited = new() { Left = long.MaxValue };

    public long Left;
}
