using System.Diagnostics;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Protocol.Health;

namespace Wetware.Client;

/// <summary>
/// A client's connection to its cluster, which uses one node at a time. If that node is lost, or does not answer for <see
/// cref="s_silenceMax"/>, the link dials other nodes until one answers. If the node loses contact to the majority, the link changes to one
/// that has it. Owns the connection. Safe for concurrent use.
/// </summary>
internal sealed class ClusterLink : ISessionSource, IAsyncDisposable
{
    /// <summary>The error message for calls that fail because the link was disposed.</summary>
    public const string Disposed = "the client is disposed";

    /// <summary>The interval at which the node is checked.</summary>
    private static readonly TimeSpan s_pulse = TimeSpan.FromSeconds(0.5);

    /// <summary>
    /// If the node is a leader and has not answered for this long, the link asks other nodes whether they have elected another leader.
    /// </summary>
    private static readonly TimeSpan s_lateMin = TimeSpan.FromSeconds(0.9);
    private static readonly TimeSpan s_successorPause = TimeSpan.FromSeconds(0.25);

    /// <summary>How long a health check may wait behind other calls, as long as the node keeps answering those.</summary>
    private static readonly TimeSpan s_busyMax = TimeSpan.FromMinutes(1);

    /// <summary>How long a node may send nothing while a check waits. A frozen one must not block its clients.</summary>
    private static readonly TimeSpan s_silenceMax = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a node may be without a leader before the link looks for one that knows a leader. Most elections take less time.
    /// </summary>
    private static readonly TimeSpan s_leaderlessMax = TimeSpan.FromSeconds(0.75);

    /// <summary>The interval at which a node without a leader is checked.</summary>
    private static readonly TimeSpan s_leaderlessPulse = TimeSpan.FromSeconds(0.1);

    /// <summary>The interval at which the file of the client's certificate is read.</summary>
    private static readonly TimeSpan s_renewalPulse = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan s_dialMin = TimeSpan.FromSeconds(2);

    /// <summary>How long the link waits for a node before it also dials the next one. This is longer than a healthy node takes.</summary>
    private static readonly TimeSpan s_stagger = TimeSpan.FromSeconds(0.1);
    private static readonly TimeSpan s_pauseMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan s_pauseMax = TimeSpan.FromSeconds(2);
    private readonly Dialer _dialer;
    private readonly KnownNodes _nodes;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _watching;
    private int _isDisposed;
    private volatile Connected _connected;
    private volatile string _trouble = "none was tried";

    /// <param name="remote">The connection to the first node. The link owns it.</param>
    /// <param name="dialer">Dials other nodes.</param>
    /// <param name="addresses">The addresses from the user.</param>
    /// <param name="outageMax">How long a call waits for another node.</param>
    /// <param name="incarnation">
    /// The cluster incarnation (an identity that a restore or recovery changes) to continue. Calls that were started before the first node
    /// was connected already refer to it.
    /// </param>
    public ClusterLink(RemoteNode remote, Dialer dialer, IReadOnlyList<Multiaddr> addresses, TimeSpan outageMax, Incarnation incarnation)
    {
        OutageMax = outageMax;
        _dialer = dialer;
        _nodes = new KnownNodes(addresses);
        _connected = new Connected(remote, incarnation, new(DialLeaderAsync));
        var canExpire = !dialer.Key.Certificate.IsEmpty && dialer.Client?.Secret is null;
        _watching = Task.WhenAll(Task.Run(WatchAsync), canExpire ? Task.Run(FollowRenewalsAsync) : Task.CompletedTask);
    }

    public GrantedServices Current => _connected.Services;

    /// <summary>The current connection.</summary>
    public RemoteNode Remote => _connected.Remote;

    public IReadOnlyList<(Multiaddr Address, PeerId Peer)> Learned => _nodes.Learned;

    public TimeSpan OutageMax { get; }

    /// <summary>Whether the link switches nodes only if its node is lost, and not if the node merely has no leader.</summary>
    public bool KeepsNode { get; set; }

    /// <summary>The condition that prevents writes through this link, as of its last check; null if writes can commit.</summary>
    public HealthCondition? Outage =>
        _connected switch
        {
            { Remote.Closed.IsCompleted: true } => new(
                ConditionKind.Disconnected,
                default,
                $"there is no connection to the cluster: {_trouble}"
            ),
            { IsLed: false } connected => new(ConditionKind.NoLeader, default, $"the node at {connected.Remote.Address} knows no leader"),
            _ => null,
        };

    /// <remarks>
    /// The cluster ids that the node reported at the login are reused, because a node restarts before it joins another cluster. Only a node
    /// that had no cluster at the login is asked again.
    /// </remarks>
    public async Task<IReadOnlyList<ulong>> GetLineageAsync(CancellationToken cancellationToken) =>
        Remote.Directions.Clusters is [_, ..] known ? known : (await Remote.AskAsync(cancellationToken).ConfigureAwait(false)).Clusters;

    public async ValueTask<bool> RenewAsync(GrantedServices lost, CancellationToken cancellationToken)
    {
        var connected = _connected;
        if (connected.Services != lost)
        {
            return true;
        }

        try
        {
            await connected.Replaced.Task.WaitAsync(OutageMax, cancellationToken).ConfigureAwait(false);
            return !_stop.IsCancellationRequested;
        }
        catch (TimeoutException late)
        {
            throw new WetwareException(
                FailureReason.Unavailable,
                $"waited {OutageMax.TotalSeconds:0.###} s for another node than {connected.Remote.Address}, which was lost: {_trouble}",
                late
            );
        }
    }

    public async Task<bool> LeavesAsync(GrantedServices unavailable, CancellationToken cancellationToken)
    {
        var connected = _connected;
        if (!KeepsNode && connected.Services == unavailable && Others(connected.Remote).Any())
        {
            var search = s_pulse + s_leaderlessMax + s_dialMin;
            await connected.Replaced.Task.WaitAsync(search, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return _connected.Services != unavailable;
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        await _stop.CancelAsync().ConfigureAwait(false);
        await _watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _connected.Replaced.TrySetResult();
        await _connected.Leaders.DisposeAsync().ConfigureAwait(false);
        await _connected.Remote.DisposeAsync(Disposed).ConfigureAwait(false);
        _stop.Dispose();
    }

    private async Task WatchAsync()
    {
        while (true)
        {
            var connected = _connected;
            var next = await UntilLostAsync(connected.Remote).ConfigureAwait(false);

            // The session is not disposed, because calls may be reading it. The garbage collector frees it after the last of them.
            await connected.Remote.CloseAsync().ConfigureAwait(false);
            connected.Services.IsLost = true;
            await connected.Leaders.DisposeAsync().ConfigureAwait(false);
            next ??= await RedialAsync(connected.Remote).ConfigureAwait(false);
            _connected = new Connected(next, connected.Services.Incarnation, new(DialLeaderAsync));
            connected.Replaced.TrySetResult();
        }
    }

    private async Task FollowRenewalsAsync()
    {
        while (true)
        {
            await Task.Delay(s_renewalPulse, _stop.Token).ConfigureAwait(false);
            using var limit = _stop.Token.WithTimeout(s_busyMax);

            // A failure is ignored: the loop tries again, and a new connection presents the certificate anyway.
            await Remote.FollowRenewalAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Checks the node regularly, including whether it knows a leader, and updates the list of other nodes.</summary>
    /// <returns>
    /// The node to switch to, if the current node knows no leader or is a leader that has gone silent. Null if the current node is lost.
    /// </returns>
    private async Task<RemoteNode?> UntilLostAsync(RemoteNode remote)
    {
        var led = Stopwatch.GetTimestamp();
        var (isLed, leads) = Learn(remote.Directions);
        while (true)
        {
            var pause = Task.Delay(isLed ? s_pulse : s_leaderlessPulse, _stop.Token);
            if (await Task.WhenAny(remote.Closed, pause).ConfigureAwait(false) != pause)
            {
                return null;
            }

            await pause.ConfigureAwait(false);
            await _connected.Leaders.SweepAsync().ConfigureAwait(false);
            using var limit = _stop.Token.WithTimeout(s_busyMax);
            try
            {
                var answer = remote.AskAsync(limit.Token);
                if (await FindSuccessorAsync(remote, leads, answer, limit).ConfigureAwait(false) is { } successor)
                {
                    await limit.CancelAsync().ConfigureAwait(false);
                    await ((Task)answer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                    return successor;
                }

                (isLed, leads) = Learn(await answer.ConfigureAwait(false));
                if (isLed)
                {
                    led = Stopwatch.GetTimestamp();
                }
                else if (Stopwatch.GetElapsedTime(led) > s_leaderlessMax)
                {
                    if (await FindLedAsync(remote, NodeId.None).ConfigureAwait(false) is { } other)
                    {
                        return other;
                    }

                    led = Stopwatch.GetTimestamp();
                }
            }
            catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
            {
                _stop.Token.ThrowIfCancellationRequested();
                if (limit.IsCancellationRequested || remote.Closed.IsCompleted)
                {
                    return null;
                }
            }
        }
    }

    /// <returns>
    /// Whether the node knows a leader, and what it leads: its own id if it leads group 1, None if it leads only other Raft groups, and
    /// null if it leads nothing.
    /// </returns>
    private (bool IsLed, NodeId? Leads) Learn(NodeDirections directions)
    {
        _nodes.Learn(directions);
        // The first node may have joined its cluster after the login. The id cannot change after that, because a node must restart to join
        // another cluster.
        _ = Current.Incarnation.Learn(directions.Clusters.FirstOrDefault());
        _connected.IsLed = directions.Leader != NodeId.None;
        NodeId? others = directions.LeadsOthers ? NodeId.None : null;
        return (directions.Leader != NodeId.None, directions.Leads ? directions.Leader : others);
    }

    /// <summary>
    /// Waits for the answer to a check, and cancels the check if the node is silent. If the node is a leader, the others may have replaced
    /// it meanwhile. So this also searches for a new leader, and the client waits no longer than an election takes.
    /// </summary>
    /// <returns>A node that knows the new leader; null if the check has ended.</returns>
    private async Task<RemoteNode?> FindSuccessorAsync(RemoteNode remote, NodeId? leads, Task answer, CancellationTokenSource check)
    {
        // Add up the nominal delays of this loop and the durations of its searches, instead of measuring the total elapsed time. Otherwise
        // a pause of this process, such as a garbage collection, would count as silence of the node.
        var (received, silence) = (remote.ReceiveCount, TimeSpan.Zero);
        while (await Task.WhenAny(answer, Task.Delay(s_successorPause, _stop.Token)).ConfigureAwait(false) != answer)
        {
            _stop.Token.ThrowIfCancellationRequested();
            if (remote.ReceiveCount != received)
            {
                (received, silence) = (remote.ReceiveCount, TimeSpan.Zero);
            }
            else if ((silence += s_successorPause) >= s_silenceMax)
            {
                await check.CancelAsync().ConfigureAwait(false);
            }
            else if (leads is { } own && silence > s_lateMin)
            {
                var searched = Stopwatch.GetTimestamp();
                if (await FindLedAsync(remote, own).ConfigureAwait(false) is { } successor)
                {
                    return successor;
                }

                silence += Stopwatch.GetElapsedTime(searched);
            }
        }

        return null;
    }

    /// <summary>Searches for a node that knows a leader, because the current one does not.</summary>
    /// <param name="current">The current node.</param>
    /// <param name="before">A previous leader. Nodes that still report this leader are skipped.</param>
    private async Task<RemoteNode?> FindLedAsync(RemoteNode current, NodeId before)
    {
        return KeepsNode ? null : await DialFirstAsync(Others(current), s_dialMin, Suits).ConfigureAwait(false);

        bool Suits(RemoteNode found) =>
            found.Peer != current.Peer
            && found.Directions.Leader is var leader
            && leader != NodeId.None
            && leader != before
            && (_dialer.Prefers(found) || !_dialer.Prefers(current));
    }

    /// <summary>
    /// Connects to a leader for <see cref="LeaderLinks"/>; null if none of its addresses gives a direct connection to the same cluster with
    /// access to the queues.
    /// </summary>
    private async Task<RemoteNode?> DialLeaderAsync(PeerId leader, CancellationToken stop)
    {
        var cluster = Current.Incarnation.Id;
        foreach (var node in KeepsNode ? [] : Learned.Where(node => node.Peer == leader))
        {
            if (await TryDialAsync(node, TimeSpan.Zero, s_dialMin, Suits, stop).ConfigureAwait(false) is { } found)
            {
                return found;
            }
        }

        return null;

        bool Suits(RemoteNode found) =>
            found is { IsRelayed: false, Directions.Clusters: [var id, ..], Session.Wire.Queue.Capability.IsNull: false } && id == cluster;
    }

    private IEnumerable<(Multiaddr Address, PeerId Peer)> Others(RemoteNode current) => _nodes.Others(current.Address, current.Peer);

    private async Task<RemoteNode> RedialAsync(RemoteNode lost)
    {
        var patience = s_dialMin;
        for (var retry = new Retry(s_pauseMin) { DelayMax = s_pauseMax }; ; )
        {
            var timeout = patience < _dialer.Timeout ? patience : _dialer.Timeout;
            var found = await DialFirstAsync(_nodes.Candidates(lost.Address, lost.Peer), timeout, _dialer.Prefers).ConfigureAwait(false);
            if (found is null && _dialer.PreferredServices.Count > 0)
            {
                found = await DialFirstAsync(_nodes.Candidates(lost.Address, lost.Peer), timeout, static _ => true).ConfigureAwait(false);
            }

            if (found is not null)
            {
                return found;
            }

            // A busy host may answer late, so each round has a longer timeout.
            patience = timeout * 2;
            await retry.DelayAsync(_stop.Token).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Dials nodes in order until one is acceptable. Each further node is dialed <see cref="s_stagger"/> after the one before, without
    /// waiting for it, because a frozen node does not answer.
    /// </summary>
    /// <param name="nodes">The nodes.</param>
    /// <param name="timeout">The timeout for each node.</param>
    /// <param name="suits">Decides whether a node that has answered is acceptable.</param>
    /// <returns>The first acceptable node; null if there is none.</returns>
    private async Task<RemoteNode?> DialFirstAsync(
        IEnumerable<(Multiaddr Address, PeerId Peer)> nodes,
        TimeSpan timeout,
        Func<RemoteNode, bool> suits
    )
    {
        using var isFound = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        RemoteNode? first = null;
        var attempts = nodes.Select((node, i) => TryDialAsync(node, i * s_stagger, timeout, suits, isFound.Token));
        await foreach (var attempt in Task.WhenEach(attempts).ConfigureAwait(false))
        {
            var found = await attempt.ConfigureAwait(false);
            if (found is not null && first is not null)
            {
                await found.DisposeAsync().ConfigureAwait(false);
            }
            else if (found is not null)
            {
                first = found;
                await isFound.CancelAsync().ConfigureAwait(false);
            }
        }

        if (_stop.IsCancellationRequested && first is not null)
        {
            await first.DisposeAsync().ConfigureAwait(false);
        }

        _stop.Token.ThrowIfCancellationRequested();
        return first;
    }

    private async Task<RemoteNode?> TryDialAsync(
        (Multiaddr Address, PeerId Peer) node,
        TimeSpan delay,
        TimeSpan timeout,
        Func<RemoteNode, bool> suits,
        CancellationToken cancellationToken
    )
    {
        RemoteNode? found = null;
        try
        {
            await Task.Delay(delay, cancellationToken).ConfigureAwait(false);
            using var limit = cancellationToken.WithTimeout(timeout);
            found = await (_dialer with { Timeout = timeout }).DialAsync(node.Address, node.Peer, limit.Token).ConfigureAwait(false);
            if (Remote.Directions.Supersedes(found.Directions))
            {
                _trouble = $"{node.Address} has data from before 'ww recover'";
            }
            else if (found.Directions.Clusters.IsEmpty && Current.Incarnation.Id != 0)
            {
                // Skip a node without a cluster: it may join another incarnation while a command waits there.
                _trouble = $"{node.Address} has not joined a cluster yet";
            }
            else if (suits(found))
            {
                return found;
            }
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            _trouble = cancellationToken.IsCancellationRequested ? _trouble : failure.Message;
        }

        if (found is not null)
        {
            await found.DisposeAsync().ConfigureAwait(false);
        }

        return null;
    }

    /// <summary>The connection to one node.</summary>
    private sealed class Connected(RemoteNode remote, Incarnation before, LeaderLinks leaders)
    {
        public LeaderLinks Leaders => leaders;
        public RemoteNode Remote => remote;

        public GrantedServices Services { get; } =
            new(remote.Session, before.Learn(remote.Directions.Clusters.FirstOrDefault())) { Leaders = leaders };

        public bool IsLed { get; set; } = remote.Directions.Leader != NodeId.None;

        public TaskCompletionSource Replaced { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
