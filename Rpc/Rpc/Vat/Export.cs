using Wetware.Rpc.Hooks;

namespace Wetware.Rpc.Vat;

/// <summary>A capability that was sent to the peer.</summary>
/// <param name="hook">The target of calls. The export owns one reference.</param>
internal sealed class Export(ClientHook hook)
{
    /// <summary>The target of calls.</summary>
    public ClientHook Hook { get; } = hook;

    /// <summary>
    /// The key by which the export is found when the same capability is sent again: the hook itself, or the target of a resolved promise.
    /// </summary>
    public ClientHook Key { get; set; } = hook;

    /// <summary>How many times the capability was sent, minus the references that the peer has released. Invariant: at least 1.</summary>
    public long References { get; set; } = 1;

    /// <summary>Whether the capability was sent as a promise, and the peer has not been sent its resolution yet.</summary>
    public bool IsOpenPromise { get; set; }

    /// <summary>Whether the capability was sent in the parameters of a call. This side then expects calls to it, as a subscriber does.</summary>
    public bool IsCallback { get; set; }
}
