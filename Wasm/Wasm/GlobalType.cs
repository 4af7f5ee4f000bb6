namespace Wetware.Wasm;

/// <summary>The type of a global variable.</summary>
/// <param name="Type">The type of the value.</param>
/// <param name="Mutable">Whether it can be set.</param>
internal readonly record struct GlobalType(ValType Type, bool Mutable);
