using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Queue.Tests.Programs;

/// <summary>A request of a client as a line of a program. The actual lease is only known when the program reaches the line.</summary>
internal abstract record Request
{
    public virtual IEnumerable<Request> Simpler => [];

    /// <summary>Whether the request is possible in the current state.</summary>
    public virtual bool Makes(QueueWorld world) => true;

    public abstract QueueCommand Command(QueueWorld world);
}

internal sealed record Plain(QueueCommand Asked) : Request
{
    public override QueueCommand Command(QueueWorld world) => Asked;

    public override string ToString() =>
        Asked.Kind switch
        {
            CommandKind.CreateQueue => $"create queue {Asked.Name}" + (Asked.Options.Dedupe ? " with keys" : ""),
            CommandKind.Pause => $"{(Asked.IsPaused ? "pause" : "resume")} queue {Asked.Queue}",
            CommandKind.PassOn => $"pass on the messages of queue {Asked.Queue}",
            CommandKind.DeleteQueue => $"delete queue {Asked.Queue}",
            CommandKind.Purge => $"purge queue {Asked.Queue} below {Asked.Below}",
            _ => $"{Asked.Kind}",
        };
}

internal sealed record Lease(uint Queue, int Count, int Milliseconds, LeaseSharing Sharing = default, bool ReportsBacklog = false) : Request
{
    /// <summary>The most messages of its group behind each ready one; 0 for a consumer that does not prefetch.</summary>
    public int RunLength { get; init; }

    public override IEnumerable<Request> Simpler =>
        [
            .. Shrinking.Number(Count - 1).Select(less => this with { Count = less + 1 }),
            .. Shrinking.Number(Milliseconds - 1).Select(less => this with { Milliseconds = less + 1 }),
        ];

    public override QueueCommand Command(QueueWorld world) =>
        QueueCommand.Lease(new QueueId(Queue), Count, (uint)Milliseconds) with
        {
            Sharing = Sharing,
            ReportsBacklog = ReportsBacklog,
            MayWait = RunLength > 0,
            RunLength = (ushort)RunLength,
        };

    public override string ToString() =>
        $"lease {Count} of queue {Queue} for {Milliseconds} ms ({Sharing})"
        + (ReportsBacklog ? " with hints" : "")
        + (RunLength > 0 ? $" and runs of {RunLength}" : "");
}

/// <summary>Gives a queue some of the options of another one.</summary>
/// <param name="Queue">The number of the queue.</param>
/// <param name="Like">The other options.</param>
/// <param name="Fields">A bit for each option that is taken, and one for expecting the wrong options.</param>
internal sealed record Update(uint Queue, QueueOptions Like, int Fields) : Request
{
    public override IEnumerable<Request> Simpler =>
        Enumerable.Range(0, 10).Where(Has).Select(bit => this with { Fields = Fields & ~(1 << bit) });

    public override QueueCommand Command(QueueWorld world)
    {
        var before = world.Model.Queues.FirstOrDefault(queue => queue.Number == Queue)?.Options ?? default;
        var after = new QueueOptions(Of(8).Dedupe, Of(0).AcceptedMax, Of(1).AttemptsMax, Of(2).MessagesMax)
        {
            BytesMax = Of(3).BytesMax,
            DropsOldest = Of(4).DropsOldest,
            RetentionMilliseconds = Of(5).RetentionMilliseconds,
            DedupeMilliseconds = Of(6).DedupeMilliseconds,
            DeadLetters = Of(7).DeadLetters,
        };
        return QueueCommand.UpdateQueue(new(Queue), Has(9) ? Like : before, after);

        QueueOptions Of(int bit) => Has(bit) ? Like : before;
    }

    private bool Has(int bit) => (Fields & (1 << bit)) != 0;
}

/// <summary>Sets the limits on the concurrency and the rate of a queue.</summary>
internal sealed record Limit(uint Queue, uint Concurrency, uint Rate, uint Period) : Request
{
    public override QueueCommand Command(QueueWorld world)
    {
        var before = world.Model.Queues.FirstOrDefault(queue => queue.Number == Queue)?.Options ?? default;
        var after = before with { ConcurrencyMax = Concurrency, RateMax = Rate, RatePeriodMilliseconds = Period };
        return QueueCommand.UpdateQueue(new(Queue), before, after);
    }
}

/// <summary>Moves the last messages of a queue with dead letters, one of them twice, to their source or to some queue.</summary>
internal sealed record Redrive(uint Queue, int Count, bool IsToSource) : Request
{
    public override QueueCommand Command(QueueWorld world)
    {
        var queues = world.Model.Queues;
        var from = queues.OrderBy(queue => queue.Number == Queue).LastOrDefault(queue => queue.Messages.Exists(m => m.Letter is not null));
        var name = IsToSource ? from?.Messages.FindLast(m => m.Letter is not null)!.Letter!.Queue : null;
        var source = (uint?)queues.FirstOrDefault(queue => queue.Name == name)?.Number ?? Queue;
        ulong[] offsets = [.. from?.Messages.Select(m => m.Offset).TakeLast(Count) ?? []];
        return QueueCommand.Redrive(new((uint)(from?.Number ?? 1)), new(source), [.. offsets, .. offsets.Take(1)]);
    }
}

internal sealed record Subscribe(uint Queue, uint Subscriber, bool Ends) : Request
{
    public override bool Makes(QueueWorld world) => world.Model.Queues.Any(queue => queue.Number == Subscriber);

    public override QueueCommand Command(QueueWorld world)
    {
        var name = world.Model.Queues.Single(queue => queue.Number == Subscriber).Name;
        return Ends
            ? QueueCommand.Unsubscribe(new(Queue), name)
            : QueueCommand.Subscribe(new(Queue), new Subscriber(name, new(Subscriber)));
    }
}

internal sealed record Discard(uint Queue, int Position) : Request
{
    public override QueueCommand Command(QueueWorld world)
    {
        var messages = world.Model.Queues.FirstOrDefault(queue => queue.Number == Queue)?.Messages;
        return QueueCommand.Discard(new(Queue), messages?.ElementAtOrDefault(Position)?.Offset ?? 0);
    }
}

internal sealed record Transaction(IReadOnlyList<Move> Moves) : Request
{
    public override IEnumerable<Request> Simpler =>
        Shrinking.List(Moves, move => move.Simpler).Where(moves => moves.Length > 0).Select(moves => new Transaction(moves));

    public override bool Makes(QueueWorld world) => Moves.All(move => move.Makes(world));

    public override QueueCommand Command(QueueWorld world) => QueueCommand.Transact([.. Moves.Select(move => move.Operation(world))]);

    public override string ToString() => string.Join("; ", Moves);
}
