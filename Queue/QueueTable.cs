using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue;

/// <summary>
/// The queues by number and by name. A number is never used twice, so a client that knows a deleted queue cannot reach another one.
/// Invariant: the queue with number n is at index n modulo the length of the table.
/// </summary>
internal sealed class QueueTable
{
    private readonly LiveQueue?[] _places = new LiveQueue?[QueueLimits.QueuesMax];
    private readonly List<LiveQueue> _all = [];
    private readonly List<LiveQueue> _retaining = [];
    private readonly List<LiveQueue> _rateLimited = [];

    /// <summary>The queues in the order of their numbers.</summary>
    public IReadOnlyList<LiveQueue> All => _all;

    /// <summary>
    /// The queues that remove messages or dedupe keys by themselves because of their retention options, in the order of their numbers.
    /// </summary>
    public IReadOnlyList<LiveQueue> Retaining => _retaining;

    /// <summary>The queues with a rate limit, in the order of their numbers.</summary>
    public ReadOnlySpan<LiveQueue> RateLimited => CollectionsMarshal.AsSpan(_rateLimited);

    /// <summary>The highest queue number that has been used or skipped; 0 if there is none. Numbers start at 1.</summary>
    public int LastNumber { get; private set; }

    /// <summary>The number of existing queues that an account has created.</summary>
    public int CountOf(uint account)
    {
        var count = 0;
        foreach (var queue in _all)
        {
            count += queue.Account == account ? 1 : 0;
        }

        return count;
    }

    /// <summary>Finds a queue that is in service, which means that it is not being moved to another Raft group.</summary>
    public LiveQueue? Find(QueueId id) => FindAny(id) is { IsServing: true } queue ? queue : null;

    /// <summary>Why a queue is not in service: it is unknown, or it is being moved.</summary>
    public QueueStatus WhyAbsent(QueueId id) => FindAny(id) is null ? QueueStatus.QueueUnknown : QueueStatus.QueueMoving;

    public LiveQueue? FindAny(QueueId id) =>
        _places[id.Value % QueueLimits.QueuesMax] is { } queue && (uint)queue.Number == id.Value ? queue : null;

    public LiveQueue? Find(ReadOnlySpan<byte> name)
    {
        foreach (var queue in _all)
        {
            if (queue.Name.AsSpan().SequenceEqual(name))
            {
                return queue;
            }
        }

        return null;
    }

    /// <summary>Whether no queue uses the table entry for this number.</summary>
    public bool IsFree(int number) => _places[number % QueueLimits.QueuesMax] is null;

    /// <summary>The next number whose table entry is free. There must be one.</summary>
    public int NextNumber()
    {
        Invariant.Check(_all.Count < QueueLimits.QueuesMax);
        var number = LastNumber + 1;
        while (!IsFree(number))
        {
            number++;
        }

        return number;
    }

    /// <summary>Adds a queue. Numbers must be ascending.</summary>
    public void Add(LiveQueue queue)
    {
        ref var place = ref _places[queue.Number % QueueLimits.QueuesMax];
        Invariant.Check(place is null && queue.Number > LastNumber);
        place = queue;
        _all.Add(queue);
        if (queue.IsRetaining)
        {
            _retaining.Add(queue);
        }

        if (queue.Rate is not null)
        {
            _rateLimited.Add(queue);
        }

        LastNumber = queue.Number;
    }

    /// <summary>Must be called after the options of a queue have changed.</summary>
    public void Reclassify()
    {
        _retaining.Clear();
        _retaining.AddRange(_all.Where(static queue => queue.IsRetaining));
        _rateLimited.Clear();
        _rateLimited.AddRange(_all.Where(static queue => queue.Rate is not null));
    }

    public void Remove(LiveQueue queue)
    {
        ref var place = ref _places[queue.Number % QueueLimits.QueuesMax];
        Invariant.Check(place == queue);
        place = null;
        _all.Remove(queue);
        _retaining.Remove(queue);
        _rateLimited.Remove(queue);
    }

    /// <summary>Raises the last used number, when a snapshot is loaded or numbers are skipped.</summary>
    public void RestoreLastNumber(int number)
    {
        Invariant.Check(number >= LastNumber);
        LastNumber = number;
    }
}
