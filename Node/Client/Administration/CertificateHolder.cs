using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;

namespace Wetware.Client;

/// <summary>A peer that needs a certificate, as a node reports it.</summary>
/// <param name="Peer">The peer.</param>
/// <param name="Certificate">Its best known certificate, of any issuer; null if none is known.</param>
/// <param name="IsNode">Whether it is a member or another running node.</param>
/// <param name="Addresses">The addresses at which the peer listens, if it is a node.</param>
internal sealed record CertificateHolder(PeerId Peer, MembershipCertificate? Certificate, bool IsNode, IReadOnlyList<Multiaddr> Addresses);
