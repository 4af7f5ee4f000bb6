namespace Wetware.Wasm;

/// <summary>The type of a table.</summary>
/// <param name="Element">FuncRef or ExternRef.</param>
/// <param name="Size">The minimum and maximum number of elements.</param>
internal readonly record struct TableType(ValType Element, SizeRange Size);
