namespace Wetware.Rpc.Hooks;

/// <summary>
/// An outgoing call of this side whose results are produced locally. The peer has answered it with a tail call back to this side, and the
/// outgoing call takes the results of that tail call.
/// </summary>
internal abstract record Taker;
