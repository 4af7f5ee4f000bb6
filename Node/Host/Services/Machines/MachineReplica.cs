using Wetware.Capnp;
using Wetware.Core;
using Wetware.Host.Consensus;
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
/// <param name="timeout">How long a request may wait for the group, and then for the machine.</param>
internal sealed class MachineReplica(RaftLoop loop, ReplicaQueues replica, MachineSlot slot, MachineUpkeep upkeep, TimeSpan timeout)
{
    private readonly ReadCoalescer<LogIndex> _reads = new(() => loop.ReadAsync(replica.Group.Id, timeout, onLoop: null));

    public MachineUpkeep Upkeep => upkeep;

    /// <inheritdoc cref="Groups.IMachineReplicas.ServeAsync"/>
    public async Task<Outcome> ServeAsync(GroupRequest request, CancellationToken stop)
    {
        var (header, state) = (MachineRequest.Read(request.Bytes.Span), slot.State);
        return header.Kind switch
        {
            MachineRequestKind.Status => Outcome.Committed(LogIndex.Zero, Describe(state)),
            MachineRequestKind.Switch or MachineRequestKind.Published => await replica.SendAsync(request, stop).ConfigureAwait(false),
            _ when state is null => Outcome.Dropped($"the replica on member {replica.Group.Status.Node} has not caught up"),
            _ when state is not MachineRunner { Trouble: "" } => Outcome.Refused(state.Trouble),
            _ when state is MachineRunner { IsBacklogged: true } => Outcome.Dropped(Behind),
            MachineRequestKind.Query => await QueryAsync((MachineRunner)state, request, stop).ConfigureAwait(false),
            _ => await ExecuteAsync((MachineRunner)state, header, request, stop).ConfigureAwait(false),
        };
    }

    private string Behind =>
        $"the replica on member {replica.Group.Status.Node} is slow, and has applied only entry {upkeep.Latest.Applied}";

    private async Task<Outcome> ExecuteAsync(MachineRunner runner, MachineRequest header, GroupRequest request, CancellationToken stop)
    {
        var applied = runner.Expect(header);
        try
        {
            var outcome = await replica.SendAsync(request, stop).ConfigureAwait(false);
            if (outcome.Kind != OutcomeKind.Committed)
            {
                return outcome;
            }

            if (!applied.IsCompleted && replica.Group.Status.Applied < outcome.Index && !replica.Group.Status.IsLeader)
            {
                // A follower would learn of the commit only with the next entry or heartbeat.
                await _reads.ReadAsync().ConfigureAwait(false);
            }

            return await applied.WaitAsync(timeout, stop).ConfigureAwait(false) is { } reply
                ? Outcome.Committed(outcome.Index, reply)
                : Outcome.Unknown(runner.Trouble is { Length: > 0 } trouble ? trouble : "another attempt has ended the wait");
        }
        catch (Exception failure) when (failure is TimeoutException or WetwareException)
        {
            return Outcome.Unknown(failure is TimeoutException ? Behind : failure.Message);
        }
        finally
        {
            runner.Forget(header);
        }
    }

    private async Task<Outcome> QueryAsync(MachineRunner runner, GroupRequest request, CancellationToken stop)
    {
        try
        {
            if (request.Kind == RequestKind.Query)
            {
                await _reads.ReadAsync().WaitAsync(stop).ConfigureAwait(false);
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
