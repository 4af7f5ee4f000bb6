using Wetware.Rpc.Hooks;

namespace Wetware.Rpc.Vat;

/// <summary>
/// A Disembargo message from the peer. It follows the route of the calls that the peer sent before it, and is then echoed, which tells the
/// peer that those calls were delivered.
/// </summary>
/// <param name="link">Where the answer goes.</param>
/// <param name="embargoId">The peer's id.</param>
/// <param name="first">
/// The first hook (call target) on the route. Borrowed: the marker arrives before the code that started it releases this hook.
/// </param>
internal sealed class DisembargoMark(IVatLink link, uint embargoId, ClientHook first) : IOrderMark
{
    // The target that the peer knows for its promise: the first capability on the route that belongs to the peer. That target may have been
    // redirected since, together with the calls. So the marker follows the route to its end before the answer is sent.
    private RemoteHook? _pointsBack = FirstOf(link, first);

    public void ComesBy(RemoteHook hook)
    {
        if (_pointsBack is null && ReferenceEquals(hook.Link, link))
        {
            _pointsBack = hook;
        }
    }

    public void Arrived(ClientHook hook) => link.Disembargoed(embargoId, _pointsBack);

    private static RemoteHook? FirstOf(IVatLink link, ClientHook start)
    {
        for (var hook = start; hook is not null; hook = hook.Resolution)
        {
            if (hook is RemoteHook remote && ReferenceEquals(remote.Link, link))
            {
                return remote;
            }
        }

        return null;
    }
}
