namespace Wetware.Rpc.Hooks;

/// <summary>A question of this side that receives the results of a call from the peer.</summary>
internal abstract record Taker;
