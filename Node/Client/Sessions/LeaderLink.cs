using Wetware.Client.Net;
using Wetware.Protocol.Wire;

namespace Wetware.Client;

/// <summary>A client's further connection, to a node that leads a group. Safe for concurrent use.</summary>
/// <param name="owner">Closes it.</param>
/// <param name="dialing">Gives the connection; null if there is none that suits. It does not throw.</param>
internal sealed class LeaderLink(LeaderLinks owner, Task<RemoteNode?> dialing)
{
    private volatile bool _hasFailed;
    private bool _isUsed = true;

    public LeaderLinks Owner => owner;

    public Task<RemoteNode?> Dialing => dialing;

    /// <summary>Whether it takes commands. Once that has ended, it never does again.</summary>
    public bool IsOpen => !_hasFailed && Remote is { Closed.IsCompleted: false };

    /// <summary>The queues of the leader. It must have been open.</summary>
    public QueueService.Client Queue => Remote!.Session.Wire.Queue;

    /// <summary>The sweeps of its owner since its last use.</summary>
    public int IdleSweeps { get; private set; }

    private RemoteNode? Remote => dialing.IsCompletedSuccessfully ? dialing.Result : null;

    /// <summary>Notes a command.</summary>
    public LeaderLink Use()
    {
        Volatile.Write(ref _isUsed, true);
        return this;
    }

    /// <summary>Sends later commands through the session's node. Those in flight still get their answers.</summary>
    public void Fail() => _hasFailed = true;

    public void Sweep() => IdleSweeps = Interlocked.Exchange(ref _isUsed, false) ? 0 : IdleSweeps + 1;
}
