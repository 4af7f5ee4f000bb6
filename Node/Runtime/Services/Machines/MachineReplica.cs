using System.Runtime.CompilerServices;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Replication;
using Wetware.Host.Services.Machines.Runner;
using Wetware.Protocol;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Host.Services.Machines;

/// <summary>The commands and queries of one application state machine, through this node's replica. Safe for concurrent use.</summary>
/// <param name="replica">Replicates entries.</param>
/// <param name="slot">The machine.</param>
/// <param name="others">Its other replicas.</param>
/// <param name="first">Group 1, which has the current cluster level (format version) before a new group does.</param>
internal sealed class MachineReplica(GroupReplica replica, MachineSlot slot, OtherReplicas others, RaftGroup first)
{
    private readonly GuardedCancellation<ReplyWaiter> _abandonReply = new(replica.Loop.Jobs.Guard, static waiter => waiter.Abandon());
    private readonly GuardedCancellation<QueryJob> _abandonQuery = new(replica.Loop.Jobs.Guard, static job => job.Abandon());

    private int Level => Math.Max(replica.Group.Status.Level, first.Status.Level);

    private string Subject => $"the replica on member {replica.Group.Topology.Node}";

    /// <summary>Whether a replica of a machine runs and keeps up with its work, so that it can answer calls without delay.</summary>
    public static bool IsResponsive(IMachineState? state) =>
        state is MachineRunner { Fault: null, IsLoaded: true, IsBacklogged: false, Liveness: MachineLiveness.Current };

    /// <inheritdoc cref="IGroupService.ServeAsync"/>
    public ValueTask<Outcome> ServeAsync(GroupRequest request, Recipient recipient, CancellationToken stop)
    {
        var header = MachineRequest.Read(request.Bytes.Span);
        return (header.Kind, slot.State) switch
        {
            (MachineRequestKind.Status, var state) => new(Outcome.Committed(LogIndex.Zero, Describe(state))),
            (MachineRequestKind.Validate, var state) => new(ValidateAsync(state, header, request.Bytes, stop)),
            _ when !IsFromClient(header) => request.Kind == RequestKind.Command
                ? replica.ProposeAsync(request.Bytes, recipient, stop)
                : new(Outcome.Refused("the query is of an unknown kind")),
            (_, { Fault: { } fault }) => new(Outcome.Refused(fault.Message)),
            (_, MachineRunner runner) when !IsResponsive(runner) => new(Outcome.Dropped(Behind(runner))),
            (_, MachineRunner { Doubt: { } doubt } runner) => RefuseAsync(runner, doubt),
            _ when replica.AwaitsRaise => new(replica.WithoutRaise()),
            (_, MachineRunner { IsTrusted: false } runner) => ServeAsLastResortAsync(runner, header, request, recipient, stop),
            (_, MachineRunner runner) => CallAsync(runner, header, request, recipient, stop),
            _ => new(Outcome.Dropped($"{Subject} has not caught up")),
        };
    }

    private static bool IsFromClient(in MachineRequest header) =>
        header.HasCommands || header.Kind is MachineRequestKind.OpenSession or MachineRequestKind.Query;

    private string Behind(MachineRunner runner) =>
        $"{Subject} {(runner.Liveness == MachineLiveness.Hung ? "hangs" : "is slow")}, and has applied only entry {runner.Latest.Applied}";

    // A separate method, so that the caller does not allocate the closure for every request.
    private Task<Outcome> ValidateAsync(
        IMachineState? state,
        MachineRequest header,
        ReadOnlyMemory<byte> question,
        CancellationToken stop
    ) => Task.Run(() => Validate(state, header, question), stop);

    private Outcome Validate(IMachineState? state, MachineRequest header, ReadOnlyMemory<byte> question)
    {
        var request = question.Span[MachineRequest.Bytes..];
        return
            state is MachineRunner { IsLoaded: true } runner
            && (ulong)runner.Registration.Version == header.Version()
            && MachineRequest.IsIn(request)
            ? Outcome.Committed(LogIndex.Zero, CommandValidation.Judge(runner.Validator, runner.Registration, request, Level))
            : Outcome.Dropped($"{Subject} does not run version {header.Version()}");
    }

    /// <summary>Turns a call away. The refusal is final, unless another replica can answer, or a checkpoint may yet end the doubt.</summary>
    private async ValueTask<Outcome> RefuseAsync(MachineRunner runner, Divergence doubt)
    {
        var reason = DivergenceAdvice.Refusal(slot.Name, doubt);
        var isSettled = doubt.IsOutvoted || runner.Latest.Decided == runner.Latest.Checkpoint;
        var isFinal = isSettled && !await others.HasSoundVoterAsync().ConfigureAwait(false) && runner.Doubt is not null;
        return isFinal ? Outcome.Refused(reason) : Outcome.Dropped(reason);
    }

    private async ValueTask<Outcome> ServeAsLastResortAsync(
        MachineRunner runner,
        MachineRequest header,
        GroupRequest request,
        Recipient recipient,
        CancellationToken stop
    ) =>
        await others.HasSoundVoterAsync().ConfigureAwait(false)
            ? Outcome.Dropped($"{Subject} is starting")
            : await CallAsync(runner, header, request, recipient, stop).ConfigureAwait(false);

    private ValueTask<Outcome> CallAsync(
        MachineRunner runner,
        MachineRequest header,
        GroupRequest request,
        Recipient recipient,
        CancellationToken stop
    ) =>
        header.Kind switch
        {
            MachineRequestKind.Query => QueryAsync(runner, request, recipient, stop),
            _ when header.HasCommands => ProposeValidatedAsync(runner, header, request, recipient, stop),
            _ => ExecuteAsync(runner, header, request, recipient, stop),
        };

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<Outcome> ProposeValidatedAsync(
        MachineRunner runner,
        MachineRequest header,
        GroupRequest request,
        Recipient recipient,
        CancellationToken stop
    )
    {
        var older =
            runner.Validator is not null && others.MayBeOlder(runner)
                ? await others.ValidateAsync(request.Bytes, runner, stop).ConfigureAwait(false)
                : null;
        if (runner.Validator is not null && !Thread.CurrentThread.IsThreadPoolThread)
        {
            // Move to the thread pool: the validator is the application's code, and must not hold up a thread that reads connections.
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        }

        var entry = PooledBuffer.Rent();
        CommandValidation.WriteEntry(
            runner.Validator,
            runner.Registration,
            request.Bytes.Span,
            entry,
            older,
            Level,
            runner.Latest.CommandRoom
        );
        var outcome = await ExecuteAsync(runner, header, request with { Bytes = entry.Written }, recipient, stop).ConfigureAwait(false);
        entry.Return();
        return outcome;
    }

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
        using var deadline = new Deadline(replica.Timeout, replica.Loop.Time, stop);
        // Register as a waiter, so that the leader reports the commit to this follower at once.
        replica.Group.Waiters.Enter();
        Outcome outcome;
        try
        {
            using var giveUp = _abandonReply.Register(waiter, deadline.Token);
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
            : Outcome.Unknown(WhyNoReply(runner));
    }

    private string WhyNoReply(MachineRunner runner) =>
        runner.Fault?.Message ?? (runner.Doubt is { } doubt ? DivergenceAdvice.Refusal(slot.Name, doubt) : Behind(runner));

    /// <summary>
    /// Proposes a command. After the proposal, this method continues inline on the Raft loop, which saves a change of threads. The
    /// command's reply reaches the waiter separately, from the machine's thread.
    /// </summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    private async ValueTask ProposeAsync(ReplyWaiter waiter, GroupRequest request, CancellationToken stop)
    {
        Outcome outcome;
        try
        {
            outcome = await replica.ProposeAsync(request.Bytes, new(Reply: null, Resumption.Inline), stop).ConfigureAwait(false);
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

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<Outcome> QueryAsync(MachineRunner runner, GroupRequest request, Recipient recipient, CancellationToken stop)
    {
        var job = QueryJob.Rent(request.Bytes.Span[MachineRequest.Bytes..], recipient);
        try
        {
            // Time out a little earlier than a member that has forwarded the query, so that this node's reason for the failure still
            // reaches that member.
            using var deadline = new Deadline(0.9 * replica.Timeout, replica.Loop.Time, stop);
            using var giveUp = _abandonQuery.Register(job, deadline.Token);
            PostAsync(runner, job, isLinear: request.Kind == RequestKind.Query).Forget();
            if (await job.Task.ConfigureAwait(false) is { } outcome)
            {
                return outcome;
            }

            stop.ThrowIfCancellationRequested();

            // If the query itself hangs, reject it, which is final. A dropped query would be retried, and would hang the next replica too.
            return job.HasStarted && runner.Liveness >= MachineLiveness.Stalled
                ? Outcome.Committed(LogIndex.Zero, (byte[])[(byte)MachineStatus.Rejected, .. "it has not returned in time"u8])
                : Outcome.Dropped(
                    IsResponsive(runner) ? $"{Subject} has not answered in time; its group may have no majority" : Behind(runner)
                );
        }
        finally
        {
            job.Release();
        }
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    private async ValueTask PostAsync(MachineRunner runner, QueryJob job, bool isLinear)
    {
        try
        {
            if (isLinear)
            {
                // A linearizable read barrier: afterwards, the Raft loop has passed all entries up to the read index to this runner, or has
                // ended the runner.
                await replica.ReadAsync(static () => { }, Resumption.Inline).ConfigureAwait(false);
            }
            else
            {
                // Register briefly as a waiter. For a while, the leader then reports each commit to this replica at once, which keeps stale
                // reads fresh.
                replica.Group.Waiters.Enter();
                replica.Group.Waiters.Leave();
            }

            runner.Post(job, job.Bytes);
        }
        catch (WetwareException failure)
        {
            job.Fail(failure.Message);
        }
    }

    private byte[] Describe(IMachineState? state)
    {
        var status = replica.Group.Status;
        var runner = state as MachineRunner;
        var progress = runner?.Latest ?? default;
        var info = new MachineReplicaInfo(status.Node)
        {
            IsLeader = status.IsLeader,
            Version = runner?.Registration.Version ?? 0,
            Build = runner?.Build ?? 0,
            Applied = progress.Applied,
            Commands = progress.Commands,
            Bytes = state?.Bytes ?? 0,
        };
        var worst = new MachineConditions(replica.Group, slot).Read().MaxBy(static condition => condition.Severity);
        using var message = new MessageBuilder();
        MachineCodec.Write(message.InitRoot<Protocol.Wire.MachineService.Replica.Builder>(), info.With(worst));
        return message.ToArray();
    }
}
