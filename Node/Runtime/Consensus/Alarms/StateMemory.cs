using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Platform.Budget;
using Wetware.Protocol.Health;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Consensus.Alarms;

/// <summary>
/// Tracks the memory of the replicated states of a node's groups, and raises an alarm before that memory runs out. A committed command
/// cannot be refused, so one that adds too much data would exhaust the memory of all members at once. Therefore, all nodes refuse to
/// propose commands that add data to a group in which any member has an alarm. Safe for concurrent use.
/// </summary>
internal sealed class StateMemory(MemoryBudget budget)
{
    public const string OtherRefusal = "another member has no more memory; its log and its 'ww status' say what to do";

    /// <summary>
    /// Bytes that the frontiers of crawls (their queues of URLs) must leave for the log and the commands of a busy crawl.
    /// </summary>
    private const long CrawlReserveBytes = 128 << 20;

    /// <summary>
    /// While crawls have data, clients are refused once the index (keys and the index of messages) and the crawl frontiers together exceed
    /// this many eighths of <c>_crawlBytesMax</c>. So clients are stopped before the crawls are.
    /// </summary>
    private const int ClientsEighthsMax = 7;

    /// <summary>Leases are never refused while no more messages than this are leased or delayed. So consumers can drain a full node.</summary>
    private const int TimedMessagesMin = 4_096;

    private static readonly TimeSpan s_repeat = TimeSpan.FromMinutes(1);

    private readonly long _clientsBytesMax = budget.ClientIndex;
    private readonly long _bytesMax = budget.Index;

    // The limit for the index together with the frontiers of crawls: twice the budget of the index, less the reserve.
    private readonly long _crawlBytesMax = Math.Clamp((2 * budget.Index) - CrawlReserveBytes, budget.Index, budget.State);

    // Each group gets a minimum of cache, and has its own limit for replies. With many groups these add up, so the totals are limited too.
    private readonly long _heldBytesMax = budget.State;
    private readonly long _replyBytesMax = Math.Max(budget.Replies, QueueLimits.SessionBytesTotalMax);
    private readonly ChangeSignal _short = new();
    private long _bytes;
    private long _packedBytes;
    private long _heldBytes;
    private long _replyBytes;
    private long _timed;

    /// <summary>The kinds of data that clients cannot add, because their memory is used up.</summary>
    public MemoryAlarms Alarms =>
        (Volatile.Read(ref _bytes) > _clientsBytesMax || HoldsTooMuch ? MemoryAlarms.Data : 0)
        | (Volatile.Read(ref _replyBytes) > _replyBytesMax || HasTooManyLeases ? MemoryAlarms.Replies : 0);

    /// <summary>Whether there is an alarm.</summary>
    public bool IsShort => Alarms != MemoryAlarms.None;

    /// <summary>Whether memory is so short that even internal commands, such as those of crawls, may not add data.</summary>
    public bool IsFull => Volatile.Read(ref _bytes) > _bytesMax || BytesWithCrawls > _crawlBytesMax;

    /// <summary>Whether consumers may still add data under an alarm. They get half of what is kept from other clients.</summary>
    public bool HasRoomForConsumers =>
        ((_bytesMax - _clientsBytesMax) / 2) is var margin
        && Volatile.Read(ref _bytes) <= _clientsBytesMax + margin
        && Volatile.Read(ref _heldBytes) <= _heldBytesMax + margin;

    /// <summary>Why data is refused, and what to do.</summary>
    public string Refusal
    {
        get
        {
            if (HasTooManyLeases)
            {
                return $"the node takes no more data or leases: {Volatile.Read(ref _timed)} messages are leased or delayed, and the index "
                    + $"needs {Volatile.Read(ref _bytes) >> 20} MiB; wait until they are due, delete some, or give all nodes more memory";
            }

            if (Alarms == MemoryAlarms.Replies)
            {
                return $"the node takes no more leases: their replies need more than {_replyBytesMax >> 20} MiB; "
                    + "stop some consumers, or give all nodes more memory";
            }

            return HoldsTooMuch
                ? $"the node takes no more data: its groups, caches and crawls hold {Volatile.Read(ref _heldBytes) >> 20} MiB; "
                    + "delete some data, or give all nodes more memory"
                : $"the node takes no more data: keys and the index of messages need a quarter of its memory ({_clientsBytesMax >> 20} MiB); "
                    + "delete some, or give all nodes more memory";
        }
    }

    /// <summary>The health condition for an alarm, or the warning that precedes it; null if there is neither.</summary>
    public HealthCondition? Condition => IsShort ? new(ConditionKind.MemoryFull, default, Refusal) : Warning;

    private HealthCondition? Warning
    {
        get
        {
            var index = new LimitUse(
                "MiB of memory for keys and the index of messages",
                Volatile.Read(ref _bytes) >> 20,
                _clientsBytesMax >> 20
            );
            var held = new LimitUse(
                "MiB of memory for groups, caches and machines",
                Volatile.Read(ref _heldBytes) >> 20,
                _heldBytesMax >> 20
            );
            return index.Or(held).Warn(default) is { } near
                ? near with
                {
                    Remedy = "shorten lifetimes, remove data, or add memory; see docs/operate/memory.md",
                }
                : null;
        }
    }

    /// <summary>
    /// A backlog can be far larger than memory. A consumer that leases it all, or retries it all after a delay, would bring its index into
    /// memory. Leases stop after consumers' writes, and before the cluster's own.
    /// </summary>
    private bool HasTooManyLeases =>
        Volatile.Read(ref _bytes) > _bytesMax - ((_bytesMax - _clientsBytesMax) / 4) && Volatile.Read(ref _timed) > TimedMessagesMin;

    private long BytesWithCrawls => Volatile.Read(ref _bytes) + Volatile.Read(ref _packedBytes);

    private bool HoldsTooMuch =>
        Volatile.Read(ref _heldBytes) > _heldBytesMax
        || (Volatile.Read(ref _packedBytes) > 0 && BytesWithCrawls > _crawlBytesMax / 8 * ClientsEighthsMax);

    /// <summary>Whether a group's crawl frontiers are so large that a snapshot cannot be loaded while they are still in memory.</summary>
    public bool LacksRoomBeside(MemoryUse use) => use.Packed > _crawlBytesMax / 4;

    /// <summary>Refuses a client's command if there is an alarm.</summary>
    /// <param name="alarms">The alarms, of any member, for the kinds of memory that the command needs.</param>
    /// <exception cref="WetwareException">An alarm is set.</exception>
    public void RequireNone(MemoryAlarms alarms)
    {
        if (alarms != MemoryAlarms.None)
        {
            throw new WetwareException(FailureReason.Exhausted, (Alarms & alarms) != 0 ? Refusal : OtherRefusal);
        }
    }

    /// <summary>Called when the memory of a group's replicated state has changed.</summary>
    public void Change(MemoryUse before, MemoryUse now)
    {
        Invariant.Check(Interlocked.Add(ref _bytes, now.Needed - before.Needed) >= 0);
        Invariant.Check(Interlocked.Add(ref _packedBytes, now.Packed - before.Packed) >= 0);
        Invariant.Check(Interlocked.Add(ref _heldBytes, now.Held - before.Held) >= 0);
        Invariant.Check(Interlocked.Add(ref _replyBytes, now.Replies - before.Replies) >= 0);
        Invariant.Check(Interlocked.Add(ref _timed, now.Timed - before.Timed) >= 0);
        if (IsShort)
        {
            _short.Raise();
        }
    }

    /// <summary>Logs a memory shortage once a minute while it lasts. Runs until the token is cancelled.</summary>
    public async Task WatchAsync(TimeProvider time, ILogger logger, CancellationToken stop)
    {
        while (true)
        {
            var next = _short.Next;
            await (IsShort ? Task.CompletedTask : next.WaitAsync(stop)).ConfigureAwait(false);
            Log.MemoryShort(logger, Refusal);
            await Task.Delay(s_repeat, time, stop).ConfigureAwait(false);
        }
    }
}
