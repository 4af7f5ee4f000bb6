using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;

namespace Wetware.Queue;

/// <summary>
/// Recounts a <see cref="QueueState"/> from its messages, and checks the counters, timers and hashes that commands update step by step. It
/// visits each message in memory, so only simulators and tests use it. It changes nothing, and does not read the disk.
/// </summary>
/// <remarks>
/// A page on disk is known only by its queue, and has 1 to 256 messages. So if a queue has 40 messages in memory and two pages on disk, its
/// counters must add up to between 42 and 552. The counters of a queue without such pages must be exact.
/// </remarks>
internal sealed class StateRecount
{
    private static readonly MessageState[] s_states =
    [
        MessageState.Ready,
        MessageState.Delayed,
        MessageState.Leased,
        MessageState.Waiting,
        MessageState.Dead,
    ];

    private readonly QueueState _state;
    private readonly MessageStore _messages;
    private readonly Dictionary<int, Tally> _tallies;
    private ulong _hashSum;

    private StateRecount(QueueState state)
    {
        _state = state;
        _messages = state.Messages;
        _tallies = state.Queues.All.ToDictionary(static queue => queue.Number, static queue => new Tally(queue));
    }

    /// <summary>Checks a state between two commands.</summary>
    /// <exception cref="InvariantException">The state contradicts itself.</exception>
    public static void Check(QueueState state)
    {
        var recount = new StateRecount(state);
        recount.CountPages();
        recount.CheckQueues();
        state.CheckTotals();
    }

    private static void CheckCounters(LiveQueue queue, Tally found)
    {
        var onDisk = 0UL;
        foreach (var state in s_states)
        {
            var inMemory = found.Messages.GetValueOrDefault(state);
            Invariant.Check(queue.CountOf(state) >= inMemory);
            onDisk += queue.CountOf(state) - inMemory;
        }

        Invariant.Check(onDisk >= found.PagesOnDisk && onDisk <= found.PagesOnDisk * MessagePage.Length);
        Invariant.Check(onDisk == 0 ? queue.Bytes == found.Bytes : queue.Bytes >= found.Bytes);
        Invariant.Check((queue.Backlog?.Blocks.Count ?? 0) == found.Blocks);
    }

    private static void CheckTimers(LiveQueue queue, Tally found)
    {
        // The schedule has exactly the queues in service that have a timer.
        Invariant.Check((queue.TimerPlace >= 0) == (queue.IsServing && queue.Timers.Count > 0));
        if (queue.IsServing && found.PagesOnDisk == 0)
        {
            Invariant.Check(queue.Timers.Count == found.Timers && queue.Timers.NextDue == found.FirstDue);
        }
    }

    private void CountPages()
    {
        for (var number = 1; number <= _messages.LastPage; number++)
        {
            if (_messages.FindInMemory(number) is { } page)
            {
                Count(number, page);
            }
            else if (_messages.Cache.QueueOf(number) is { } queue)
            {
                TallyOf(queue).PagesOnDisk++;
            }
        }

        Invariant.Check(_messages.Cache.Count > 0 || _hashSum == _messages.HashSum);
    }

    private void Count(int number, MessagePage page)
    {
        // The blocks of a packed queue are stored like messages, under the negated number of the queue.
        var tally = TallyOf(Math.Abs(page.Queue));
        var count = 0;
        for (var index = page.FindFrom(0); index >= 0; index = page.FindFrom(index + 1))
        {
            var slot = (number << MessagePage.LengthLog) | index;
            _hashSum += _messages.HashOf(slot);
            count++;
            if (page.Queue < 0)
            {
                tally.Blocks++;
            }
            else
            {
                CountMessage(slot, tally);
            }
        }

        Invariant.Check(count == page.Count);
    }

    private void CountMessage(int slot, Tally tally)
    {
        var message = _messages.Read(slot);
        Invariant.Check(s_states.Contains(message.State) && tally.Queue.Index.Find(_messages.OffsetOf(slot)) == slot);
        tally.Messages[message.State] = tally.Messages.GetValueOrDefault(message.State) + 1;
        tally.Bytes += (uint)message.Payload.Length;
        if (tally.Queue.IsServing && _messages.DueOf(slot) is > 0 and var due)
        {
            Invariant.Check(message.HeapPlace < tally.Heap.Length && tally.Heap[message.HeapPlace] == slot);
            tally.Timers++;
            tally.FirstDue = Times.Earliest(tally.FirstDue, due);
        }
    }

    private void CheckQueues()
    {
        var firstDue = 0UL;
        foreach (var queue in _state.Queues.All)
        {
            CheckCounters(queue, _tallies[queue.Number]);
            CheckTimers(queue, _tallies[queue.Number]);
            firstDue = queue.IsServing ? Times.Earliest(firstDue, queue.Timers.NextDue) : firstDue;
        }

        Invariant.Check(_state.Timers.NextDue == firstDue);
    }

    /// <summary>The tally of the queue of a page. A deleted queue must have left no page behind.</summary>
    private Tally TallyOf(int queue)
    {
        Invariant.Check(_tallies.ContainsKey(queue));
        return _tallies[queue];
    }

    /// <summary>What was found of one queue. All counts but <see cref="PagesOnDisk"/> cover only the pages in memory.</summary>
    private sealed class Tally(LiveQueue queue)
    {
        public readonly LiveQueue Queue = queue;

        /// <summary>The slots in the queue's heap of timers, by their position there.</summary>
        public readonly int[] Heap = queue.Timers.ToArray();
        public readonly Dictionary<MessageState, ulong> Messages = [];
        public ulong PagesOnDisk;
        public ulong Bytes;
        public int Blocks;
        public int Timers;
        public ulong FirstDue;
    }
}
