namespace Wetware.Rpc.Link;

/// <summary>The decision about a received call.</summary>
internal enum Admission
{
    /// <summary>It starts.</summary>
    Start,

    /// <summary>It waits until calls in progress have ended.</summary>
    Wait,

    /// <summary>Too many wait already.</summary>
    Refuse,
}
