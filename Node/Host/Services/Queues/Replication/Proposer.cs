using System.Buffers;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Protocol;
using Wetware.Queue;

namespace Wetware.Host.Services.Queues.Replication;

/// <summary>
/// Sends commands to the leader of the group, and queries to this replica. A dropped command is retried for a moment. A
/// command that may have been applied is reported as unknown and never retried. Safe for concurrent use.
/// </summary>
/// <param name="loop">The loop of the group.</param>
/// <param name="group">The group.</param>
/// <param name="forwarder">Sends commands to the leader if it is another node.</param>
/// <param name="timeout">How long a command may take.</param>
/// <param name="note">Returns why there is no leader; empty if it is unknown.</param>
internal sealed class Proposer(RaftLoop loop, RaftGroup group, Forwarder forwarder, TimeSpan timeout, Func<string> note)
{
    /// <summary>Then the sender learns the reason, and decides by its own deadline whether to try again.</summary>
    private static readonly TimeSpan s_retriesMax = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);
    private readonly ReadIndexBatcher _reads = new((time, answer) => loop.ReadAsync(group.Id, time, answer), timeout, TimeProvider.System);
    private readonly Action _abandon = group.AbandonProposals;
    private static readonly TimeSpan s_readingMax = TimeSpan.FromSeconds(1);

    /// <summary>Tries to replace a damaged payload of this replica, and returns whether it has.</summary>
    public Func<DamagedPayload, Task<bool>> Repair { get; set; } = static _ => Task.FromResult(false);

    /// <summary>Replicates a command.</summary>
    /// <param name="command">The command. Must not change until this method returns.</param>
    /// <param name="cancellationToken">Ends the retries.</param>
    public async Task<Outcome> ProposeAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken)
    {
        var started = TimeProvider.System.GetTimestamp();
        while (true)
        {
            var outcome = await TryAsync(command).ConfigureAwait(false);
            if (
                outcome.Kind != OutcomeKind.Dropped
                || command.Length > Consensus.Limits.CommandBytesMax
                || TimeProvider.System.GetElapsedTime(started) > s_retriesMax
            )
            {
                return outcome.Kind == OutcomeKind.Dropped && group.Status.Leader == NodeId.None && note() is { Length: > 0 } why
                    ? Outcome.Dropped(why)
                    : outcome;
            }

            // Jitter would reorder commands.
            await new Retry(s_pause) { HasJitter = false }
                .DelayAsync(cancellationToken)
                .ConfigureAwait(false);
        }
    }

    /// <summary>Answers a query from this replica's state, after a linearizable read.</summary>
    /// <exception cref="WetwareException">No leader confirmed the read in time, or it needs a payload of which there is no sound copy.</exception>
    public Task<byte[]> QueryAsync(ReadOnlyMemory<byte> query, IStateMachine machine) => AnswerAsync(query, machine, isLinear: true);

    /// <summary>Answers a query from the current state of this replica, which may be behind.</summary>
    public Task<byte[]> QueryLocalAsync(ReadOnlyMemory<byte> query, IStateMachine machine) => AnswerAsync(query, machine, isLinear: false);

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
        if (group.Refusal is { Length: > 0 } refusal)
        {
            throw new WetwareException(FailureReason.Unavailable, refusal);
        }
    }

    /// <summary>Answers a query. Each damaged payload that it meets is repaired first, as long as there is time.</summary>
    private async Task<byte[]> AnswerAsync(ReadOnlyMemory<byte> query, IStateMachine machine, bool isLinear)
    {
        var (answer, started) = (new ArrayBufferWriter<byte>(), TimeProvider.System.GetTimestamp());
        DamagedPayload? damaged;
        while (true)
        {
            damaged = null;
            await (isLinear ? _reads.RunAsync(() => Ask()) : loop.CallAsync(group.Id, Ask)).ConfigureAwait(false);
            if (damaged is null)
            {
                return answer.WrittenSpan.ToArray();
            }

            if (!await Repair(damaged).ConfigureAwait(false))
            {
                throw new WetwareException(FailureReason.Storage, $"{damaged.Name} is damaged, and no member has provided a sound copy");
            }

            if (TimeProvider.System.GetElapsedTime(started) > timeout)
            {
                throw new WetwareException(FailureReason.Unavailable, "the node is repairing the damaged payloads that the query needs");
            }
        }

        bool Ask()
        {
            try
            {
                machine.Query(query.Span, answer);
                return true;
            }
            catch (DamagedPayloadException failure)
            {
                damaged = failure.Payload;
                return false;
            }
        }
    }

    private bool Post(Action action) => loop.Post(new RaftEvent(RaftEventKind.Call, group.Id) { Subject = action });

    /// <summary>Sends a command to the leader once.</summary>
    private ValueTask<Outcome> TryAsync(ReadOnlyMemory<byte> command)
    {
        var status = group.Status;
        return loop.Failure is { } failure ? ValueTask.FromResult(Outcome.Refused($"consensus has stopped on this node: {failure.Message}"))
            : group.Refusal is { Length: > 0 } refusal ? ValueTask.FromResult(Outcome.Refused(refusal))
            : status.Leader == NodeId.None && loop.Trouble is { Length: > 0 } trouble
                ? ValueTask.FromResult(Outcome.Refused($"no leader is known, and this node cannot lead: {trouble}"))
            : status.Leader == NodeId.None ? ValueTask.FromResult(Outcome.Dropped("no leader is known"))
            : status.Leader == status.Node ? loop.ProposeAsync(group.Id, command, timeout)
            : new ValueTask<Outcome>(forwarder.SendAsync(command));
    }
}
