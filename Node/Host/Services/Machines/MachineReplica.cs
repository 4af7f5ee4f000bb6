using System.Runtime.CompilerServices;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Loops;
using Wetware.Host.Machines;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Replication;
using Wetware.Protocol;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Services.Machines;

/// <summary>The commands and queries of one machine, through this node's replica. Safe for concurrent use.</summary>
/// <param name="loop">The loop of the group.</param>
/// <param name="replica">Replicates entries.</param>
/// <param name="slot">The machine.</param>
/// <param name="upkeep">Knows how far it has come.</param>
/// <param name="timeout">How long a request may wait for the group, and for the machine.</param>
internal sealed class MachineReplica(RaftLoop loop, ReplicaQueues replica, MachineSlot slot, MachineUpkeep upkeep, TimeSpan timeout)
{
    private readonly ReadCoalescer<LogIndex> _reads = new(() => loop.ReadAsync(replica.Group.Id, timeout, onLoop: null));

    public MachineUpkeep Upkeep => upkeep;

    /// <inheritdoc cref="Groups.IMachineReplicas.ServeAsync"/>
    public ValueTask<Outcome> ServeAsync(GroupRequest request, Recipient recipient, CancellationToken stop)
    {
        var (header, state) = (MachineRequest.Read(request.Bytes.Span), slot.State);
        return header.Kind switch
        {
            MachineRequestKind.Status => new(Outcome.Committed(LogIndex.Zero, Describe(state))),
            MachineRequestKind.Switch or MachineRequestKind.Published => new(replica.SendAsync(request, stop)),
            _ when state is null => new(Outcome.Dropped($"the replica on member {replica.Group.Status.Node} has not caught up")),
            _ when state is not MachineRunner { Trouble: "" } => new(Outcome.Refused(state.Trouble)),
            _ when state is MachineRunner { IsBacklogged: true } => new(Outcome.Dropped(Behind)),
            MachineRequestKind.Query => new(QueryAsync((MachineRunner)state, request, stop)),
            _ => ExecuteAsync((MachineRunner)state, header, request, recipient, stop),
        };
    }

    private string Behind =>
        $"the replica on member {replica.Group.Status.Node} is slow, and has applied only entry {upkeep.Latest.Applied}";

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<Outcome> ExecuteAsync(
        MachineRunner runner,
        MachineRequest header,
        GroupRequest request,
        Recipient recipient,
        CancellationToken stop
    )
    {
        var waiter = runner.Waiters.Add(header, recipient);
        using var deadline = new Deadline(timeout, stop);
        // The leader then tells a follower of the commit at once.
        replica.Group.Waiters.Enter();
        Outcome outcome;
        try
        {
            using var giveUp = deadline.Token.UnsafeRegister(static waiter => ((ReplyWaiter)waiter!).Abandon(), waiter);
            ProposeAsync(waiter, request, stop).Forget();
            outcome = await waiter.Task.ConfigureAwait(false);
        }
        finally
        {
            replica.Group.Waiters.Leave();
        }

        var reply = waiter.Reply;
        waiter.Return();
        return outcome.Kind != OutcomeKind.Committed ? outcome
            : !reply.IsEmpty ? Outcome.Committed(outcome.Index, reply)
            : Outcome.Unknown(runner.Trouble is { Length: > 0 } trouble ? trouble : Behind);
    }

    /// <summary>Continues on the loop, which saves a change of threads. The reply comes from the machine's thread.</summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    private async ValueTask ProposeAsync(ReplyWaiter waiter, GroupRequest request, CancellationToken stop)
    {
        Outcome outcome;
        try
        {
            outcome = await replica.RequestAsync(request, new(Reply: null, Resumption.Inline), stop).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            outcome = Outcome.Unknown(failure.Message);
        }

        if (outcome.Kind != OutcomeKind.Committed)
        {
            waiter.Abandon();
        }

        waiter.EndProposal(outcome);
    }

    private async Task<Outcome> QueryAsync(MachineRunner runner, GroupRequest request, CancellationToken stop)
    {
        try
        {
            if (request.Kind == RequestKind.Query)
            {
                await _reads.ReadAsync().WaitAsync(stop).ConfigureAwait(false);
            }
            else
            {
                // For a while, the leader tells this replica of each commit at once.
                replica.Group.Waiters.Enter();
                replica.Group.Waiters.Leave();
            }

            // The loop has passed all entries up to the read index to this runner, or has ended it.
            var query = request.Bytes[MachineRequest.Bytes..];
            var answer = await runner
                .CallAsync(core => core.Query(query.Span), query.Length)
                .WaitAsync(timeout, stop)
                .ConfigureAwait(false);
            return Outcome.Committed(LogIndex.Zero, answer);
        }
        catch (Exception failure) when (failure is TimeoutException or WetwareException)
        {
            return Outcome.Dropped(failure is TimeoutException ? Behind : failure.Message);
        }
    }

    private byte[] Describe(IMachineState? state)
    {
        var (status, progress) = (replica.Group.Status, upkeep.Latest);
        using var message = new MessageBuilder();
        MachineCodec.Write(
            message.InitRoot<Protocol.Wire.MachineService.Replica.Builder>(),
            new MachineReplicaInfo(status.Node)
            {
                IsLeader = status.IsLeader,
                Version = (state as MachineRunner)?.Version ?? 0,
                Applied = progress.Applied,
                Commands = progress.Commands,
                Bytes = state?.Bytes ?? 0,
                Trouble = state is { Trouble.Length: > 0 } ? state.Trouble : progress.Mismatch,
            }
        );
        return message.ToArray();
    }
}
