using System.Runtime.CompilerServices;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Protocol;
using Wetware.Queue;

namespace Wetware.Host.Services.Queues.Replication;

/// <summary>
/// Sends commands to the leader of the group, and queries to this replica. A command that may have been applied is reported as unknown and
/// never retried. Safe for concurrent use.
/// </summary>
/// <param name="loop">The loop of the group.</param>
/// <param name="group">The group.</param>
/// <param name="forwarder">Sends commands to the leader if it is another node.</param>
/// <param name="timeout">How long a command may take.</param>
/// <param name="note">Returns why there is no leader; null if it is unknown.</param>
internal sealed class Proposer(RaftLoop loop, RaftGroup group, Forwarder forwarder, TimeSpan timeout, Func<string?> note) : ICommandTarget
{
    /// <summary>Then the sender learns the reason, and decides by its own deadline whether to try again.</summary>
    private static readonly TimeSpan s_retriesMax = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);
    private readonly ReadIndexBatcher _reads = new((read, time) => loop.Read(group.Id, read, time), timeout, TimeProvider.System);
    private readonly Action _abandon = group.AbandonProposals;
    private static readonly TimeSpan s_readingMax = TimeSpan.FromSeconds(1);

    /// <summary>Tries to replace a damaged payload of this replica, and returns whether it has.</summary>
    public Func<DamagedPayload, Task<bool>> Repair { get; set; } = static _ => Task.FromResult(false);

    /// <summary>Sends a command to the leader once. If there is none, it waits a moment for the election.</summary>
    /// <param name="command">The command. Must not change until this method returns.</param>
    /// <param name="recipient">Gets the reply.</param>
    /// <param name="cancellationToken">Ends the wait for a leader.</param>
    public ValueTask<Outcome> ProposeAsync(ReadOnlyMemory<byte> command, Recipient recipient, CancellationToken cancellationToken) =>
        group.Topology.Leader == NodeId.None
            ? ProposeAfterElectionAsync(command, recipient, cancellationToken)
            : TryAsync(command, recipient);

    ValueTask<Outcome> ICommandTarget.ProposeAsync(GroupId id, ReadOnlyMemory<byte> command, PooledBuffer reply, CancellationToken stop) =>
        ProposeAsync(command, new Recipient(reply, Resumption.Alone), stop);

    /// <summary>Replicates a command whose caller has no retry loop. If it is dropped, it is sent again for a moment.</summary>
    /// <param name="command">The command. Must not change until this method returns.</param>
    /// <param name="cancellationToken">Ends the retries.</param>
    public async Task<Outcome> InsistAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken)
    {
        // Jitter would reorder commands.
        var retry = new Retry(s_pause) { Timeout = s_retriesMax, HasJitter = false };
        while (true)
        {
            var outcome = await TryAsync(command, default).ConfigureAwait(false);
            if (
                outcome.Kind != OutcomeKind.Dropped
                || command.Length > Consensus.Limits.CommandBytesMax
                || !await retry.TryAgainAsync(cancellationToken).ConfigureAwait(false)
            )
            {
                return Explain(outcome);
            }
        }
    }

    /// <summary>Answers a query from this replica's state, after a linearizable read.</summary>
    /// <exception cref="WetwareException">No leader confirmed the read in time, or it needs a payload of which there is no sound copy.</exception>
    public Task<byte[]> QueryAsync(ReadOnlyMemory<byte> query, IStateMachine machine) => CopyAnswerAsync(query, machine, isLinear: true);

    /// <summary>Answers a query from the current state of this replica, which may be behind.</summary>
    public Task<byte[]> QueryLocalAsync(ReadOnlyMemory<byte> query, IStateMachine machine) =>
        CopyAnswerAsync(query, machine, isLinear: false);

    /// <summary>
    /// Returns the queues of some replicas. Blocks for at most a second until the Raft loop has answered. Must not be called on a loop.
    /// </summary>
    /// <returns>An empty list if the loop does not answer in time or has ended.</returns>
    public IReadOnlyList<QueueSum> ReadQueues(QueueReplicas replicas)
    {
        var answer = loop.CallAsync(group.Id, replicas.ListQueues);
        return Task.WaitAny([answer], s_readingMax) == 0 && answer.IsCompletedSuccessfully ? answer.Result : [];
    }

    /// <summary>
    /// From now on, proposals in progress on this node end as unknown when the leader changes. Otherwise, those of a leader that lost the
    /// others would wait for them.
    /// </summary>
    public void EndProposalsWithLeadership() =>
        group.Leadership.UnsafeRegister(
            static state =>
            {
                var self = (Proposer)state!;
                self.EndProposalsWithLeadership();
                _ = self.Post(self._abandon);
            },
            this
        );

    /// <exception cref="WetwareException">The state of this replica is not that of the cluster.</exception>
    public void RequireServing()
    {
        if (group.Refusal is { } refusal)
        {
            throw group.Refuse(refusal.Message);
        }
    }

    /// <summary>Answers a query. Each damaged payload that it meets is repaired first, as long as there is time.</summary>
    /// <param name="query">The query. Must not change until this method returns.</param>
    /// <param name="machine">The state.</param>
    /// <param name="isLinear">Whether the leader must confirm that the state is current.</param>
    /// <param name="answer">Receives the answer.</param>
    /// <param name="resumption">Where the caller continues.</param>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    public async ValueTask AnswerAsync(
        ReadOnlyMemory<byte> query,
        IStateMachine machine,
        bool isLinear,
        PooledBuffer answer,
        Resumption resumption
    )
    {
        var (asked, started) = (Pool<MachineQuery>.Rent(), TimeProvider.System.GetTimestamp());
        asked.Request = (machine, query, answer);
        while (true)
        {
            if (isLinear)
            {
                await _reads.RunAsync(asked.Ask, resumption).ConfigureAwait(false);
            }
            else
            {
                await AskLocalAsync(asked).ConfigureAwait(false);
            }

            if (asked.Damaged is not { } damaged)
            {
                asked.Request = default;
                Pool<MachineQuery>.Return(asked);
                return;
            }

            // The repair must not begin on the loop.
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            if (!await Repair(damaged).ConfigureAwait(false))
            {
                throw new WetwareException(FailureReason.Storage, $"{damaged.Name} is damaged, and no member has provided a sound copy");
            }

            if (TimeProvider.System.GetElapsedTime(started) > timeout)
            {
                throw new WetwareException(FailureReason.Unavailable, "the node is repairing the damaged payloads that the query needs");
            }
        }
    }

    private async Task<byte[]> CopyAnswerAsync(ReadOnlyMemory<byte> query, IStateMachine machine, bool isLinear)
    {
        var answer = PooledBuffer.Rent();
        await AnswerAsync(query, machine, isLinear, answer, Resumption.Alone).ConfigureAwait(false);
        var copy = answer.Written.ToArray();
        answer.Return();
        return copy;
    }

    private Task<bool> AskLocalAsync(MachineQuery asked) => loop.CallAsync(group.Id, () =>
        {
            asked.Ask();
            return true;
        });

    private async ValueTask<Outcome> ProposeAfterElectionAsync(ReadOnlyMemory<byte> command, Recipient recipient, CancellationToken stop)
    {
        using (var patience = new Deadline(s_retriesMax, stop))
        {
            for (var changed = group.MembersChanged; IsElecting && !patience.IsOver; changed = group.MembersChanged)
            {
                await changed.WaitAsync(patience.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        stop.ThrowIfCancellationRequested();
        return Explain(await TryAsync(command, recipient).ConfigureAwait(false));
    }

    private bool IsElecting => group is { Topology.Leader.Value: 0, Refusal: null } && !loop.IsStopping && loop.DiskFault == DiskFault.None;

    private Outcome Explain(in Outcome outcome) =>
        outcome.Kind == OutcomeKind.Dropped && group.Topology.Leader == NodeId.None && note() is { } why ? Outcome.Dropped(why) : outcome;

    private bool Post(Action action) => loop.Post(new RaftEvent(RaftEventKind.Call, group.Id) { Subject = action });

    /// <summary>Sends a command to the leader once.</summary>
    private ValueTask<Outcome> TryAsync(ReadOnlyMemory<byte> command, Recipient recipient)
    {
        var status = group.Topology;
        return loop.Failure is not null ? ValueTask.FromResult(Outcome.Refused(loop.WhyEnded))
            : group.Refusal is { } refusal ? ValueTask.FromResult(Outcome.Refused(refusal.Message))
            : status.Leader == NodeId.None && loop.DiskFault is not DiskFault.None and var fault
                ? ValueTask.FromResult(
                    Outcome.Refused($"no leader is known, and this node cannot lead: {DiskMonitor.Describe(fault)}") with
                    {
                        IsFull = fault == DiskFault.Full,
                    }
                )
            : status.Leader == NodeId.None ? ValueTask.FromResult(Outcome.Dropped("no leader is known"))
            : status.Leader == status.Node ? loop.ProposeAsync(group.Id, command, timeout, recipient)
            : forwarder.SendAsync(command, recipient);
    }
}
