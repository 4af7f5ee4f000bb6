using Wetware.Core;

namespace Wetware.Host;

/// <summary>The account that has signed a token. It contains no secret, so an application can store it.</summary>
/// <param name="Peer">The id of the account.</param>
/// <param name="Certificate">Its membership certificate; empty if it has none.</param>
/// <param name="Grants">Its grants for the service for which it was authorized, in the syntax of a policy.</param>
public sealed record TokenAccount(PeerId Peer, ReadOnlyMemory<byte> Certificate, IReadOnlyList<string> Grants);
