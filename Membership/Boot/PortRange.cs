using Wetware.Core;

namespace Wetware.Membership.Boot;

/// <summary>A range of ports, each once, in an order that does not look like a scan.</summary>
internal sealed class PortRange
{
    /// <summary>The first port that needs no privilege.</summary>
    public const int LowestUnprivileged = 1024;

    private const int Ports = 1 << 16;

    private readonly int _low;
    private readonly int _high;
    private readonly int _mask;
    private int _next;

    /// <summary>Creates the range, with both ends included. If both ends are zero, it contains every unprivileged port.</summary>
    /// <exception cref="MembershipException">The range is empty or contains invalid ports.</exception>
    public PortRange(int low, int high, ref Prng prng)
    {
        (_low, _high) = low == 0 && high == 0 ? (LowestUnprivileged, Ports - 1) : (low, high);
        if (_low is < 1 or >= Ports || _high < _low || _high >= Ports)
        {
            throw new MembershipException($"{low} to {high} is not a valid range of ports");
        }

        _mask = (int)prng.Below(Ports);
    }

    /// <summary>Returns the next port; false if there are no more.</summary>
    public bool TryNext(out int port)
    {
        while (_next < Ports)
        {
            port = _next++ ^ _mask;
            if (port >= _low && port <= _high)
            {
                return true;
            }
        }

        port = 0;
        return false;
    }
}
