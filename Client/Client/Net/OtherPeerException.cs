using Wetware.Core;

namespace Wetware.Client.Net;

/// <summary>Another peer than the expected one answers at an address. The host may have lost its disk, and have a new key.</summary>
internal sealed class OtherPeerException(FailureReason reason, string message, PeerId peer, Exception? inner = null)
    : WetwareException(reason, message, inner)
{
    /// <summary>The peer that answers there.</summary>
    public PeerId Peer { get; } = peer;
}
