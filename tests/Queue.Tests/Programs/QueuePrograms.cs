using FsCheck;
using FsCheck.Experimental;
using FsCheck.Fluent;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Queue.Tests.Programs;

/// <summary>Mostly valid programs of clients, over four queues of different kinds.</summary>
/// <param name="model">Creates the model.</param>
/// <param name="level">The cluster level.</param>
/// <param name="subscribes">Whether queues subscribe to each other.</param>
internal sealed class QueuePrograms(Func<Model> model, int level = 1, bool subscribes = false) : ModelMachine<ReplicaPair, QueueWorld>
{
    private const uint Keyed = 2;

    private static readonly QueueCommand[] s_queues =
    [
        QueueCommand.CreateQueue("plain", default),
        QueueCommand.CreateQueue(
            "keyed",
            new QueueOptions(Dedupe: true, AcceptedMax: 12, AttemptsMax: 2) { DeadLetters = "ring", DedupeMilliseconds = 900 }
        ),
        QueueCommand.CreateQueue(
            "small",
            new QueueOptions(MessagesMax: 4, AttemptsMax: 3) { BytesMax = 6_000, RetentionMilliseconds = 3_000 }
        ),
        QueueCommand.CreateQueue(
            "ring",
            new QueueOptions(MessagesMax: 5, AttemptsMax: 1)
            {
                BytesMax = 4_000,
                DropsOldest = true,
                DeadLetters = "small",
            }
        ),
    ];

    // The last of the queues does not exist. Numbers from 5 belong to queues that were deleted and created again.
    private static readonly Gen<uint> s_queue = Gen.Frequency((30, Gen.Choose(1, 4)), (3, Gen.Choose(5, 8)), (1, Gen.Constant(99)))
        .Select(queue => (uint)queue);

    private static readonly Gen<Move> s_enqueue =
        from queue in s_queue
        from isOdd in Gen.Frequency((50, Gen.Constant(false)), (1, Gen.Constant(true)))
        from key in Gen.Choose(1, 16)
        from length in Gen.Frequency((9, Gen.Choose(0, 60)), (1, Gen.Choose(60, 5_000)))
        from delay in Gen.Frequency((4, Gen.Constant(0)), (1, Gen.Choose(1, 300)))
        from priority in Gen.Frequency((4, Gen.Constant(0)), (1, Gen.Choose(1, QueueLimits.PriorityMax)))
        from time in Gen.Frequency((5, Gen.Constant(0)), (1, Gen.Choose(1, 600)))
        from headers in Gen.Frequency((5, Gen.Constant(0)), (1, Gen.Choose(1, 60)))
        from member in Gen.Frequency((2, Gen.Constant(0)), (1, Gen.Choose(1, 3)))
        from isScheduled in Gen.Elements(true, false)
        let grouped = delay == 0 ? member : 0
        select (Move)
            new Enqueue(
                queue,
                queue == Keyed ^ isOdd ? (byte)key : (byte)0,
                length,
                delay,
                (byte)priority,
                time,
                headers,
                grouped,
                isScheduled && delay > 0
            );

    // Mostly the newest leases, because they are probably still valid.
    private static readonly Gen<Move> s_onLease =
        from kind in Gen.Frequency(
            (4, Gen.Constant(OperationKind.Ack)),
            (4, Gen.Elements(OperationKind.Nack, OperationKind.Extend, OperationKind.Revive, OperationKind.Drop))
        )
        from back in Gen.Frequency((4, Gen.Choose(0, 2)), (1, Gen.Choose(0, 30)))
        from milliseconds in Gen.Choose(1, 500)
        from isAtOnce in Gen.Elements(true, false)
        from givesBack in Gen.Frequency((2, Gen.Constant(false)), (1, Gen.Constant(true)))
        from isUnseen in Gen.Elements(true, false)
        from verdict in Gen.Elements(RetryAction.None, RetryAction.None, RetryAction.RunNow, RetryAction.GiveUp)
        select (Move)
            new OnLease(
                kind,
                back,
                kind == OperationKind.Extend || (kind == OperationKind.Nack && !isAtOnce) ? milliseconds : 0,
                kind == OperationKind.Nack && givesBack,
                kind == OperationKind.Nack && isUnseen,
                kind is OperationKind.Nack or OperationKind.Revive or OperationKind.Drop ? verdict : default
            );

    private static readonly Gen<Move> s_onKey =
        from kind in Gen.Elements(OperationKind.Put, OperationKind.Put, OperationKind.Delete, OperationKind.Expect)
        from key in Gen.Elements("a", "ab", "abc", "b", "ba", "c")
        // Values above 512 bytes go through files.
        from length in Gen.Frequency((2, Gen.Choose(0, 40)), (1, Gen.Choose(500, 700)))
        from time in Gen.Frequency((3, Gen.Constant(0)), (1, Gen.Choose(1, 2_000)))
        from isWrong in Gen.Frequency((2, Gen.Constant(false)), (1, Gen.Constant(true)))
        select (Move)new OnKey(kind, key, length, time, isWrong);

    private static readonly Gen<Request> s_request = Gen.Frequency(
        (1, Gen.Constant((Request)new Plain(QueueCommand.Tick))),
        (1, Gen.Constant((Request)new Plain(QueueCommand.OpenSession))),
        (1, Gen.Elements(s_queues).Select(create => (Request)new Plain(create))),
        (1, Gen.Constant((Request)new Plain(QueueCommand.CreateQueue("plain", new QueueOptions(Dedupe: true))))),
        (
            1,
            from queue in s_queue
            from below in Gen.Frequency((2, Gen.Choose(0, 60)), (1, Gen.Constant(int.MaxValue)))
            select (Request)new Plain(QueueCommand.Purge(new QueueId(queue), (ulong)below))
        ),
        (1, s_queue.Select(queue => (Request)new Plain(QueueCommand.DeleteQueue(new QueueId(queue))))),
        (
            6,
            from queue in s_queue
            from count in Gen.Choose(1, 4)
            from milliseconds in Gen.Choose(1, 400)
            from sharing in Gen.Elements(Enum.GetValues<LeaseSharing>())
            from reportsBacklog in Gen.Elements(true, false)
            select (Request)new Lease(queue, count, milliseconds, sharing, reportsBacklog)
        ),
        (
            12,
            from moves in Gen.Frequency((11, s_enqueue), (9, s_onLease), (6, s_onKey)).ArrayOf().Resize(4)
            select (Request)new Transaction(moves.Length == 0 ? [new Enqueue(1, 0, 0, 0)] : moves)
        )
    );

    private static readonly Gen<Request> s_administration =
        from queue in s_queue
        from like in Gen.Elements(s_queues)
        from fields in Gen.Frequency((6, Gen.Choose(0, 255)), (1, Gen.Choose(256, 1023)))
        from count in Gen.Choose(1, 5)
        from request in Gen.Elements<Request>(
            new Update(queue, like.Options, fields),
            new Redrive(queue, count, IsToSource: count != 3),
            new Discard(queue, count - 1),
            new Plain(QueueCommand.Pause(new(queue), isPaused: count < 3))
        )
        select request;

    private static readonly Gen<Request> s_subscription =
        from queue in s_queue
        from subscriber in s_queue
        from request in Gen.Elements<Request>(
            new Subscribe(queue, subscriber, Ends: false),
            new Subscribe(queue, subscriber, Ends: true),
            new Plain(QueueCommand.PassOn(new(queue)))
        )
        select request;

    private static readonly Gen<int> s_pause = Gen.Frequency(
        (10, Gen.Choose(1, 50)),
        (5, Gen.Choose(50, 2_000)),
        (2, Gen.Constant(-300)),
        (1, Gen.Constant((int)QueueLimits.SessionIdleMilliseconds))
    );

    public override Arbitrary<Setup<ReplicaPair, QueueWorld>> Setup => Arb.From(Gen.Constant(StateMachine.Setup(NewReplicas, NewWorld)));

    /// <summary>The requests with which a program starts.</summary>
    public static IEnumerable<Request> Opening => s_queues.Select(create => new Plain(create));

    /// <summary>A <see cref="Request"/> or a <see cref="Read"/>.</summary>
    public static Gen<object> Calls => Gen.Frequency((2, s_request.Select(object (one) => one)), (1, Read.Any.Select(object (one) => one)));

    /// <summary>The commands of a program as bytes, with their times.</summary>
    public static Gen<(ulong Time, byte[] Bytes)[]> Commands =>
        StateMachine
            .Generate(new QueuePrograms(() => new Model()))
            .Select(run =>
                Queues
                    .Concat(run.Operations.Select(step => step.Item2.Last).OfType<Sent>().Select(sent => (sent.Time, sent.Bytes)))
                    .ToArray()
            );

    /// <summary>A replica after a long, deterministic program.</summary>
    public static Replica Busy(ulong seed, int level)
    {
        var replica = new Replica { Now = 1 };
        replica.Do(QueueCommand.RaiseLevel(level));
        foreach (var (time, command) in Commands.Sample(1, new Rnd(seed, 1), 300).Single())
        {
            replica.Apply(time, command);
        }

        return replica;
    }

    public override Gen<Operation<ReplicaPair, QueueWorld>> Next(QueueWorld world) =>
        Gen.Frequency(
            (
                40,
                from request in Gen.Frequency((12, s_request), (1, s_administration), (subscribes ? 3 : 0, s_subscription))
                from session in Gen.Frequency((6, Gen.Constant(0)), (4, Gen.Choose(0, world.Sessions.Count)))
                select (Operation<ReplicaPair, QueueWorld>)new Send(request, session)
            ),
            (10, Read.Any.Select(read => (Operation<ReplicaPair, QueueWorld>)read)),
            (4, Gen.Choose(0, 20).Select(back => (Operation<ReplicaPair, QueueWorld>)new Retry(back))),
            (20, s_pause.Select(pause => (Operation<ReplicaPair, QueueWorld>)new Wait(pause))),
            (1, Gen.Elements<Operation<ReplicaPair, QueueWorld>>(new Restart(), new Send(new Plain(QueueCommand.CloseSession), 1))),
            (2, Gen.Constant((Operation<ReplicaPair, QueueWorld>)new Capture(world.IsCaptured)))
        );

    private static IEnumerable<(ulong Time, byte[] Bytes)> Queues => s_queues.Select(queue => (1_000UL, Replica.Encode(queue)));

    private QueueWorld NewWorld() =>
        s_queues.Append(QueueCommand.RaiseLevel(level)).Aggregate(new QueueWorld(model()), (world, queue) => world.Send(queue, 0)) with
        {
            Last = null,
        };

    private ReplicaPair NewReplicas()
    {
        var pair = new ReplicaPair();
        foreach (var (time, queue) in Queues)
        {
            pair.Apply(time, queue);
        }

        pair.Apply(1_000, Replica.Encode(QueueCommand.RaiseLevel(level)));
        return pair;
    }
}
