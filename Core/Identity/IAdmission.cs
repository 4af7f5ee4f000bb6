namespace Wetware.Core.Identity;

/// <summary>
/// Decides which peers belong to a cluster. A node checks its peers with it in gossip, publish-subscribe topics, discovery, TLS, Raft and
/// logins. In some cases it does so for every received frame, so the check must be fast. Safe for concurrent use.
/// </summary>
internal interface IAdmission
{
    /// <summary>Accepts all peers. For networks that are protected in another way.</summary>
    static IAdmission Open { get; } = new OpenAdmission();

    /// <summary>Returns why a peer is rejected; null if it is accepted.</summary>
    /// <param name="peer">A peer that has proved its id.</param>
    /// <param name="certificate">
    /// The membership certificate that the peer presents. If it is empty, the last certificate that the peer has presented is used.
    /// </param>
    /// <param name="asNode">Whether the peer wants to be a node of the cluster, and not only a client.</param>
    string? Refuse(in PeerId peer, ReadOnlySpan<byte> certificate, bool asNode);

    private sealed class OpenAdmission : IAdmission
    {
        public string? Refuse(in PeerId peer, ReadOnlySpan<byte> certificate, bool asNode) => null;
    }
}
