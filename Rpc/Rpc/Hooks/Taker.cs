namespace Wetware.Rpc.Hooks;

/// <summary>
/// A question of this side that receives the results of a call from the peer. A question is an outgoing call, and the peer's call is the
/// tail call that produces its results.
/// </summary>
internal abstract record Taker;
