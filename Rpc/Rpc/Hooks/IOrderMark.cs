namespace Wetware.Rpc.Hooks;

/// <summary>
/// A mark that travels behind the calls to a hook. When it arrives, all of those calls have been delivered. A disembargo is one.
/// </summary>
internal interface IOrderMark
{
    /// <summary>The mark passes a remote capability. It may travel on from there.</summary>
    /// <param name="hook">Borrowed.</param>
    void ComesBy(RemoteHook hook);

    /// <summary>The mark has passed all queues.</summary>
    /// <param name="hook">The last hook on the mark's way. Borrowed.</param>
    void Arrived(ClientHook hook);
}
