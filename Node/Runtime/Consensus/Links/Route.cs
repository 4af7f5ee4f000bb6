using Wetware.Client.Net;
using Wetware.Rpc;

namespace Wetware.Host.Consensus.Links;

/// <summary>A connection for the Raft messages to a member. Either side may have opened it. Safe for concurrent use.</summary>
internal sealed class Route
{
    private readonly RemoteNode? _opened;
    private readonly Capability _consensus;
    private volatile bool _hasFailed;
    private volatile bool _isOffered;

    /// <summary>A connection that this node has opened.</summary>
    public Route(RemoteNode opened)
    {
        _opened = opened;
        _consensus = opened.Consensus.Capability;
    }

    /// <summary>A connection that the member has opened.</summary>
    /// <param name="back">
    /// The member's service for Raft messages. It is never disposed, because another thread may be starting a call on it; the garbage
    /// collector frees it.
    /// </param>
    public Route(Capability back) => _consensus = back;

    /// <summary>The member's service for Raft messages.</summary>
    public Protocol.Wire.Consensus.Client Consensus => new(_consensus);

    /// <summary>Whether messages can be sent, as far as this node knows.</summary>
    public bool IsOpen => !_hasFailed && _opened is not { Closed.IsCompleted: true };

    /// <summary>Whether the member was told that it can use the connection too.</summary>
    public bool IsOffered
    {
        get => _isOffered;
        set => _isOffered = value;
    }

    /// <summary>Notes that the connection is lost.</summary>
    public void Fail() => _hasFailed = true;
}
