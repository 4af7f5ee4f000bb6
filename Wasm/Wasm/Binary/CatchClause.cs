namespace Wetware.Wasm.Binary;

/// <summary>A clause of a try_table.</summary>
/// <param name="Tag">The tag whose values it passes to its label; null catches all exceptions.</param>
/// <param name="PassesReference">Whether it passes the exception itself too.</param>
/// <param name="Label">Counted from outside the try_table.</param>
internal readonly record struct CatchClause(uint? Tag, bool PassesReference, uint Label);
