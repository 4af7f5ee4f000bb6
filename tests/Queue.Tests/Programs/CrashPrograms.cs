using FsCheck;
using FsCheck.Experimental;
using FsCheck.Fluent;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Testing;
using Step = FsCheck.Experimental.Operation<Wetware.Queue.Tests.Programs.ReplicaPair, Wetware.Queue.Tests.Programs.QueueWorld>;

namespace Wetware.Queue.Tests.Programs;

/// <summary>Programs of consumers that lease many messages of one queue, and mostly lose or return them. The level can rise meanwhile.</summary>
/// <param name="model">Creates the model.</param>
/// <param name="level">The first cluster level.</param>
/// <param name="hasLimits">Whether the queue gets limits on its concurrency and its rate.</param>
internal sealed class CrashPrograms(Func<Model> model, int level, bool hasLimits = false) : ModelMachine<ReplicaPair, QueueWorld>
{
    private const uint Queue = 1;
    private const int Visibility = 100;

    private static readonly Gen<Move> s_enqueue =
        from priority in Gen.Frequency((8, Gen.Constant(0)), (1, Gen.Constant(1)))
        from time in Gen.Frequency((3, Gen.Constant(0)), (1, Gen.Choose(1, 10 * Visibility)))
        from member in Gen.Frequency((3, Gen.Constant(0)), (1, Gen.Choose(1, 2)))
        from delay in Gen.Frequency((5, Gen.Constant(0)), (1, Gen.Choose(1, 10 * Visibility)))
        select (Move)new Enqueue(Queue, Key: 0, Length: 1, member == 0 ? delay : 0, (byte)priority, time, Group: member);

    private static readonly Gen<Request> s_lease =
        from count in Gen.Frequency((3, Gen.Constant(40)), (1, Gen.Choose(1, 8)))
        from sharing in Gen.Frequency((2, Gen.Constant(LeaseSharing.Idle)), (1, Gen.Elements(Enum.GetValues<LeaseSharing>())))
        select (Request)new Lease(Queue, count, Visibility, sharing, ReportsBacklog: true);

    private static readonly Gen<Request> s_settle =
        from kind in Gen.Elements(OperationKind.Ack, OperationKind.Nack, OperationKind.Nack)
        from back in Gen.Choose(0, 3)
        from delay in Gen.Frequency((2, Gen.Constant(0)), (1, Gen.Choose(1, 10 * Visibility)))
        from givesBack in Gen.Elements(true, true, false)
        from isUnseen in Gen.Elements(true, false)
        select (Request)new Transaction([new OnLease(kind, back, delay, givesBack, isUnseen)]);

    private static readonly Gen<Request> s_request = Gen.Frequency(
        (8, Gen.Choose(1, 12).SelectMany(count => s_enqueue.ArrayOf(count)).Select(moves => (Request)new Transaction(moves))),
        (30, s_lease),
        (30, s_settle),
        (1, Gen.Constant((Request)new Plain(QueueCommand.RaiseLevel(ClusterLevel.Implemented))))
    );

    private static readonly Gen<Request> s_limit =
        from concurrency in Gen.Elements(0u, 0u, 1u, 3u, 10u)
        from rate in Gen.Elements(0u, 1u, 3u, 12u, 30u)
        from period in Gen.Elements(0u, 1u, 100u, 100u, 300u, 20_000u)
        select (Request)new Limit(Queue, concurrency, rate, period);

    public override Arbitrary<Setup<ReplicaPair, QueueWorld>> Setup => new QueuePrograms(model, level).Setup;

    public override Gen<Step> Next(QueueWorld world) =>
        Gen.Frequency(
            (10, s_request.Select(request => (Step)new Send(request, session: 0))),
            (3, Gen.Elements(Visibility / 2, Visibility, Visibility).Select(pause => (Step)new Wait(pause))),
            (hasLimits ? 1 : 0, s_limit.Select(request => (Step)new Send(request, session: 0))),
            (hasLimits ? 3 : 0, Gen.Elements(1, 2, 9, 30, -20).Select(pause => (Step)new Wait(pause))),
            (1, Gen.Constant((Step)new Restart()))
        );
}
