using System.ComponentModel;
using Wetware.Core.Multiformats;

namespace Wetware.Host.Membership;

/// <summary>Detects changes of the host's addresses, for example after a DHCP lease has expired.</summary>
/// <param name="announced">Returns the addresses that the node would announce now.</param>
/// <param name="changed">Called with the new addresses.</param>
internal sealed class AddressWatch(Func<IReadOnlyList<Multiaddr>> announced, Action<IReadOnlyList<Multiaddr>> changed)
{
    private IReadOnlyList<Multiaddr> _last = announced();

    /// <summary>Reads the current addresses, and reports them if they have changed since the last call.</summary>
    public void Look()
    {
        try
        {
            var now = announced();
            // A host that changes networks may have no address for a moment. The old addresses stay until there are new ones.
            if (now.Count > 0 && !now.SequenceEqual(_last))
            {
                _last = now;
                changed(now);
            }
        }
        catch (Win32Exception)
        {
            // The system cannot list its addresses now, and the next check tries again. This catches the base type of
            // NetworkInformationException, so that a node on loopback never loads that exception's assembly.
        }
    }
}
