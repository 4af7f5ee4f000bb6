using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;

namespace Wetware.Client;

/// <summary>A peer that needs a certificate, as a node reports it.</summary>
/// <param name="Peer">The peer.</param>
/// <param name="Certificate">
/// The peer's best certificate that the reporting node knows: the one from the newest key of the certificate authority, and then the one
/// that expires last. Null if the node knows none.
/// </param>
/// <param name="IsNode">True for a member or any other running node; false for a client.</param>
/// <param name="Addresses">The addresses at which the peer listens, if it is a node.</param>
internal sealed record CertificateHolder(PeerId Peer, MembershipCertificate? Certificate, bool IsNode, IReadOnlyList<Multiaddr> Addresses);
