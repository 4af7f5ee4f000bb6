namespace Wetware.Rpc.Vat;

/// <summary>
/// The actions that the protocol collects under the connection's lock, and that run after the lock is released. A hook is the target of a
/// capability reference.
/// </summary>
internal enum EffectKind
{
    /// <summary>Deliver a call to its target.</summary>
    Deliver,

    /// <summary>Send an ordering marker behind the earlier calls to a hook.</summary>
    Pass,

    /// <summary>Hand results to a caller.</summary>
    Complete,

    /// <summary>Fail a call with an error.</summary>
    Fail,

    /// <summary>Resolve a promise to its target.</summary>
    Settle,

    /// <summary>Subscribe a listener to the resolution of a promise.</summary>
    Listen,

    /// <summary>Notify a callee that its call was canceled.</summary>
    Cancel,

    /// <summary>Release a reference to a hook.</summary>
    Release,

    /// <summary>Release a reference to a message.</summary>
    Drop,

    /// <summary>Release a call of the peer that has been removed from the answer table.</summary>
    Forget,

    /// <summary>Forward the waiting calls to capabilities in a call's future results, if the source of those results is known.</summary>
    Forward,

    /// <summary>Notify the listeners of a remote promise that it has been resolved.</summary>
    Announce,

    /// <summary>Complete an outgoing call with the results of the tail call that the peer made back to this side to answer it.</summary>
    TakeResults,
}
