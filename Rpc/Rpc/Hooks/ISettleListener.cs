namespace Wetware.Rpc.Hooks;

/// <summary>A listener for the result of a promise.</summary>
internal interface ISettleListener
{
    /// <summary>Called when the promise has been resolved or broken.</summary>
    /// <param name="promise">
    /// The reference that the listener was added to. <see cref="ClientHook.Resolution"/> is set if it was a promise.
    /// </param>
    void Settled(ClientHook promise);
}
