using Wetware.Client.Net;
using Wetware.Protocol.Wire;

namespace Wetware.Client;

/// <summary>A client's additional, direct connection to a node that leads a Raft group. Safe for concurrent use.</summary>
/// <param name="owner">The collection of links that closes this one.</param>
/// <param name="dialing">The dial in progress. Its result is null if no acceptable connection could be made. It does not throw.</param>
internal sealed class LeaderLink(LeaderLinks owner, Task<RemoteNode?> dialing)
{
    private volatile bool _hasFailed;
    private bool _isUsed = true;

    public LeaderLinks Owner => owner;

    public Task<RemoteNode?> Dialing => dialing;

    /// <summary>Whether commands can be sent over this link. Once it has closed or failed, it never opens again.</summary>
    public bool IsOpen => !_hasFailed && Remote is { Closed.IsCompleted: false };

    /// <summary>The leader's queue service. Read it only after the link has been open.</summary>
    public QueueService.Client Queue => Remote!.Session.Wire.Queue;

    /// <summary>The number of the owner's periodic sweeps since the link was last used.</summary>
    public int IdleSweeps { get; private set; }

    private RemoteNode? Remote => dialing.IsCompletedSuccessfully ? dialing.Result : null;

    /// <summary>Marks the link as used, so that the next sweep keeps it.</summary>
    public LeaderLink Use()
    {
        Volatile.Write(ref _isUsed, true);
        return this;
    }

    /// <summary>Sends later commands through the session's node. Those in flight still get their answers.</summary>
    public void Fail() => _hasFailed = true;

    public void Sweep() => IdleSweeps = Interlocked.Exchange(ref _isUsed, false) ? 0 : IdleSweeps + 1;
}
