namespace Wetware.Rpc.Hooks;

/// <summary>
/// An ordering marker, which takes the same route as the earlier calls to a hook (the target of a capability reference). When it arrives,
/// all those calls have been delivered. A Disembargo message is an example.
/// </summary>
internal interface IOrderMark
{
    /// <summary>Called when the marker reaches a remote capability. The marker may continue from there.</summary>
    /// <param name="hook">Borrowed.</param>
    void ComesBy(RemoteHook hook);

    /// <summary>Called when the marker has passed all queues on its route.</summary>
    /// <param name="hook">The last hook on the marker's route. Borrowed.</param>
    void Arrived(ClientHook hook);
}
