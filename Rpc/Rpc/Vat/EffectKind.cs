namespace Wetware.Rpc.Vat;

/// <summary>The actions that the tables ask for, to be run under no lock.</summary>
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

    /// <summary>Settle a promise.</summary>
    Settle,

    /// <summary>Listen to a promise.</summary>
    Listen,

    /// <summary>Notify a callee that its call was canceled.</summary>
    Cancel,

    /// <summary>Release a reference to a hook.</summary>
    Release,

    /// <summary>Release a reference to a message.</summary>
    Drop,

    /// <summary>Release a call of the peer that the table has removed.</summary>
    Forget,

    /// <summary>Forward the promises that were pipelined on a call to its question.</summary>
    Forward,

    /// <summary>Notify the listeners of a promised import.</summary>
    Announce,

    /// <summary>Give a caller the results of a tail call that the peer made.</summary>
    TakeResults,
}
