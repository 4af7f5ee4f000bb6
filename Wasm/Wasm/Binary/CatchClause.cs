namespace Wetware.Wasm.Binary;

/// <summary>A clause of a try_table.</summary>
/// <param name="Tag">
/// The exception tag that the clause catches, and whose values it passes to its label; null catches all exceptions.
/// </param>
/// <param name="PassesReference">Whether the clause also passes a reference to the exception (an exnref) to its label.</param>
/// <param name="Label">The branch target, as a depth that does not count the try_table itself.</param>
internal readonly record struct CatchClause(uint? Tag, bool PassesReference, uint Label);
