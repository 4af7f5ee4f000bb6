using Wetware.Core;

namespace Wetware.Client.Net;

/// <summary>A request for a session over a connection on which this side has proved its identity.</summary>
/// <param name="Client">The client for which a node logs in; <see cref="PeerId.None"/> for this side itself.</param>
/// <param name="Certificate">The client's membership certificate; empty if it has none.</param>
/// <param name="Grants">The part of the rights that the session gets, such as <c>queues.publish=orders/*</c>; empty for all.</param>
internal sealed record SessionRequest(PeerId Client, ReadOnlyMemory<byte> Certificate, IReadOnlyList<string> Grants)
{
    /// <summary>A session with all rights of this side.</summary>
    public static SessionRequest Own { get; } = new(PeerId.None, default, []);

    /// <summary>The login of a node that asks only about the election of a founder. It need not wait for the cluster's policy.</summary>
    public static SessionRequest Founding { get; } = new(PeerId.None, default, [ServiceNames.Peering]);
}
