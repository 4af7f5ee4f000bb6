using FsCheck;
using FsCheck.Experimental;
using FsCheck.Fluent;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Testing;
using Step = FsCheck.Experimental.Operation<Wetware.Queue.Tests.Programs.ReplicaPair, Wetware.Queue.Tests.Programs.QueueWorld>;

namespace Wetware.Queue.Tests.Programs;

/// <summary>Programs of consumers that lease runs of a few message groups, and end their leases in any order. The level can rise meanwhile.</summary>
/// <param name="model">Creates the model.</param>
/// <param name="level">The first cluster level.</param>
internal sealed class RunPrograms(Func<Model> model, int level) : ModelMachine<ReplicaPair, QueueWorld>
{
    private const int Visibility = 100;

    // The last two queues have limits on their sizes and attempts, and one moves its dead letters to the other.
    private static readonly Gen<uint> s_queue = Gen.Elements(1u, 1u, 1u, 3u, 4u);

    private static readonly Gen<Request> s_publish =
        from queue in s_queue
        from count in Gen.Choose(1, queue == 1 ? 8 : 4)
        from moves in (
            from time in Gen.Frequency((8, Gen.Constant(0)), (1, Gen.Choose(1, 3 * Visibility)))
            from member in Gen.Elements(0, 1, 1, 1, 1, 2, 2)
            select (Move)new Enqueue(queue, Key: 0, Length: 1, Delay: 0, TimeToLive: time, Group: member)
        ).ArrayOf(count)
        select (Request)new Transaction(moves);

    private static readonly Gen<Request> s_lease =
        from queue in s_queue
        from count in Gen.Elements(1, 3, 6, 40)
        from sharing in Gen.Elements(Enum.GetValues<LeaseSharing>())
        from length in Gen.Elements(0, 1, 4, 4, 16)
        select (Request)new Lease(queue, count, Visibility, sharing, ReportsBacklog: true) { RunLength = length };

    private static readonly Gen<Move> s_onLease =
        from kind in Gen.Elements(OperationKind.Ack, OperationKind.Ack, OperationKind.Nack, OperationKind.Extend, OperationKind.Revive)
        from back in Gen.Choose(0, 6)
        from delay in Gen.Elements(0, 0, Visibility / 2, 2 * Visibility)
        from givesBack in Gen.Elements(true, false)
        from isUnseen in Gen.Elements(true, true, false)
        from verdict in Gen.Elements(RetryAction.None, RetryAction.None, RetryAction.GiveUp)
        select (Move)new OnLease(kind, back, kind == OperationKind.Extend ? delay + 1 : delay, givesBack, isUnseen, verdict);

    private static readonly Gen<Request> s_request = Gen.Frequency(
        (12, s_publish),
        (20, s_lease),
        (30, Gen.Elements(1, 1, 1, 2).SelectMany(count => s_onLease.ArrayOf(count)).Select(moves => (Request)new Transaction(moves))),
        (2, from queue in s_queue from position in Gen.Choose(0, 3) select (Request)new Discard(queue, position)),
        (1, s_queue.Select(queue => (Request)new Plain(QueueCommand.Purge(new(queue), ulong.MaxValue)))),
        (1, Gen.Constant((Request)new Plain(QueueCommand.OpenSession))),
        (1, Gen.Constant((Request)new Plain(QueueCommand.RaiseLevel(ClusterLevel.Implemented))))
    );

    public override Arbitrary<Setup<ReplicaPair, QueueWorld>> Setup => new QueuePrograms(model, level).Setup;

    public override Gen<Step> Next(QueueWorld world) =>
        Gen.Frequency(
            (30, from request in s_request from session in Gen.Choose(0, world.Sessions.Count) select (Step)new Send(request, session)),
            (3, Gen.Elements(Visibility / 4, Visibility / 2, Visibility).Select(pause => (Step)new Wait(pause))),
            (2, Read.Any.Select(read => (Step)read)),
            (1, Gen.Choose(0, 5).Select(back => (Step)new Retry(back))),
            (1, Gen.Constant((Step)new Restart()))
        );
}
