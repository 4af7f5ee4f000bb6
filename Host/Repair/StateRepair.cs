using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Consensus;
using Wetware.Host.Net;
using Wetware.Raft.Log;
using Wetware.Rpc;

namespace Wetware.Host.Repair;

/// <summary>
/// Replaces a damaged snapshot, or one with a damaged part, by that of another member. This happens before the consensus starts, so a node
/// that finds damage restarts. Its log and its vote stay, so it keeps all its promises.
/// </summary>
/// <param name="folder">The folder of the log.</param>
/// <param name="peer">This node.</param>
/// <param name="ns">The name of the cluster.</param>
/// <param name="pool">The connections to other nodes.</param>
/// <param name="find">Finds a member's peer and addresses.</param>
/// <param name="logger">Learns of damage and of the progress.</param>
internal sealed class StateRepair(
    string folder,
    PeerId peer,
    string ns,
    PeerPool pool,
    Func<NodeId, MemberDirectory, (PeerId, IReadOnlyList<Multiaddr>)?> find,
    ILogger logger
)
{
    /// <summary>How long the members are asked again. They may be starting too.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    /// <summary>How long a node runs with damage that it could not repair, before it restarts for another attempt.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromMinutes(10);

    private TaskCompletionSource<string> _damage = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isTried;
    private long? _failedAt;

    /// <summary>Starts the consensus, after a repair if one is needed.</summary>
    /// <param name="start">Starts it, and calls <see cref="Watch"/> before it loads the state.</param>
    /// <param name="cancellationToken">Cancels the repair. The next one continues its transfer.</param>
    public async Task<T> StartAsync<T>(Func<T> start, CancellationToken cancellationToken)
    {
        // An earlier call may have failed with a log that was replaced since.
        (_isTried, _failedAt, _damage) = (false, null, new(TaskCreationOptions.RunContinuationsAsynchronously));
        try
        {
            return start();
        }
        catch (StorageException) when (_damage.Task.IsCompleted)
        {
            (_isTried, _damage) = (true, new(TaskCreationOptions.RunContinuationsAsynchronously));
        }

        using (var log = ConsensusStore.Open(folder, peer, ns, logger))
        {
            foreach (var group in log.Groups.Where(static group => group.LatestSnapshot is not null).ToArray())
            {
                var snapshot = new SuspectSnapshot(log, group, MemberInfo.NodeOf(peer, log.Identity.Incarnation), logger);
                if (!snapshot.Verify(cancellationToken) && await ReplaceAsync(snapshot, cancellationToken).ConfigureAwait(false) is { } why)
                {
                    Log.NotRepaired(logger, why);
                    _failedAt = Stopwatch.GetTimestamp();
                }
            }

            if (_failedAt is null)
            {
                log.Snapshots.Parts.Trust();
            }
        }

        return start();
    }

    /// <summary>Lets a log report damage to its snapshots.</summary>
    /// <exception cref="StorageException">They must be verified first.</exception>
    public void Watch(WriteAheadLog log)
    {
        Invariant.Check(!_damage.Task.IsCompleted);
        if (log.Snapshots.Parts.IsSuspect && !_isTried)
        {
            _damage.SetResult("");
            throw new StorageException($"log {folder}: the stored state must be verified");
        }

        log.Snapshots.Parts.Damaged = reason =>
        {
            if ((_failedAt is not { } failed || Stopwatch.GetElapsedTime(failed) > s_pause) && _damage.TrySetResult(reason))
            {
                Log.Damaged(logger, reason);
            }
        };
    }

    /// <summary>Waits for damage.</summary>
    /// <exception cref="RestartException">There is some, and the group has other members that can repair it.</exception>
    public async Task RestartAsync(RaftGroup group)
    {
        var reason = await _damage.Task.ConfigureAwait(false);
        if (group.Status.Voters.Length + group.Status.Learners.Length > 1)
        {
            throw new RestartException($"{reason}, and a start repairs that", null);
        }
    }

    /// <returns>Why no member has provided its state; null if one has.</returns>
    private async Task<string?> ReplaceAsync(SuspectSnapshot snapshot, CancellationToken cancellationToken)
    {
        var directory = new MemberDirectory();
        var (members, reason) = (snapshot.FindOthers(directory), "there is no other member");
        for (var since = Stopwatch.GetTimestamp(); members.Count > 0 && Stopwatch.GetElapsedTime(since) < s_patience; )
        {
            foreach (var member in members)
            {
                try
                {
                    var (other, addresses) = find(member, directory) ?? throw new IOException("its address is unknown");
                    var remote = await pool.GetAsync(other, addresses).WaitAsync(cancellationToken).ConfigureAwait(false);
                    var index = await snapshot.ReplaceAsync(remote, cancellationToken).ConfigureAwait(false);
                    Log.Repaired(logger, member.ToString(), index.Value);
                    return null;
                }
                catch (Exception failure)
                    when (failure is RpcException or WetwareException or IOException or InvalidDataException or OperationCanceledException)
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    reason = $"member {member}: {(failure is OperationCanceledException ? "it does not answer" : failure.Message)}";
                }
            }

            await Task.Delay(Consensus.Limits.SnapshotRetryFirst, cancellationToken).ConfigureAwait(false);
        }

        return reason;
    }
}
