using Wetware.Rpc.Hooks;

namespace Wetware.Rpc.Vat;

/// <summary>
/// A Disembargo message from the peer, which holds back its new calls to a resolved promise (an embargo) until it gets the echo. The
/// message follows the route of the calls that the peer sent earlier, and is then echoed, which tells the peer that those calls were
/// delivered.
/// </summary>
/// <param name="link">The connection over which the echo is sent.</param>
/// <param name="embargoId">The id that the peer has given the embargo.</param>
/// <param name="first">
/// The first hook (call target) on the route. Borrowed: the marker arrives before the code that started it releases this hook.
/// </param>
internal sealed class DisembargoMark(IVatLink link, uint embargoId, ClientHook first) : IOrderMark
{
    // The capability to which the echo is addressed: the first one on the route that belongs to the peer, because the peer knows it as the
    // promise's resolution. That capability may since have been redirected, together with the earlier calls, so the marker still follows
    // the route to its end before the echo is sent.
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
