namespace Wetware.Rpc.Hooks;

/// <summary>
/// Counts the peer's open calls that need the future results of one of its earlier calls, as their target or as a parameter. While there
/// are any, a Finish does not cancel that earlier call. Guarded by the connection's lock.
/// </summary>
internal sealed class Dependents
{
    public int Count { get; set; }

    /// <summary>The earlier call, if the peer has finished it and it still runs. This field then owns it, in place of the answer table.</summary>
    public IncomingCall? Finished { get; set; }
}
