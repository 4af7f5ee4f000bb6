using System.Net;
using System.Net.NetworkInformation;

namespace Wetware.Host.Platform.Net;

/// <summary>Tells from the system's table of sockets whether any other node can reach this one. It sends nothing.</summary>
internal static class LocalNeighbours
{
    /// <summary>
    /// Ignored in the search for other nodes, because a local DNS resolver also listens on one port for both TCP and UDP.
    /// </summary>
    private const int DnsPort = 53;

    /// <summary>Whether this node listens on loopback only, and no other node listens on this host. False if that is unknown.</summary>
    /// <param name="own">Where the node listens.</param>
    /// <param name="network">The network of the node.</param>
    public static bool AreNone(IReadOnlyList<EndPoint> own, NodeNetwork network)
    {
        try
        {
            var system = network.ReadSockets();
            return AreNone(own, system.GetActiveTcpListeners(), system.GetActiveUdpListeners());
        }
        catch (Exception failure)
            when (failure is NetworkInformationException or PlatformNotSupportedException or IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>
    /// Looks for other nodes in the socket table: every node has a TCP and a UDP socket at the same address. False if this node's own
    /// sockets are missing too, because the table is then incomplete.
    /// </summary>
    public static bool AreNone(IReadOnlyList<EndPoint> own, IEnumerable<IPEndPoint> tcp, IEnumerable<IPEndPoint> udp) =>
        own.All(static one => one is IPEndPoint { Address: var address } && IPAddress.IsLoopback(address))
        && tcp.Intersect(udp).Where(static pair => pair.Port != DnsPort).ToHashSet<EndPoint>().SetEquals(own);
}
