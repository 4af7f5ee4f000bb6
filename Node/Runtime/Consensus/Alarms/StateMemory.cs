using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Budget;
using Wetware.Protocol.Health;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Consensus.Alarms;

/// <summary>
/// The memory that the state machines of a node use. A committed command cannot be refused, and would end all members together.
/// So all nodes refuse commands that add data to the groups of a member with an alarm. Safe for concurrent use.
/// </summary>
internal sealed class StateMemory(MemoryBudget budget)
{
    public const string OtherRefusal = "another member has no more memory; its log and its 'ww status' say what to do";

    /// <summary>Bytes that frontiers leave for the log and the commands of a busy crawl.</summary>
    private const long CrawlReserveBytes = 128 << 20;

    /// <summary>The eighths of the limit for frontiers at which clients are refused, so that they are the first.</summary>
    private const int ClientsEighthsMax = 7;

    private static readonly TimeSpan s_repeat = TimeSpan.FromMinutes(1);

    private readonly long _clientsBytesMax = budget.ClientIndex;
    private readonly long _bytesMax = budget.Index;

    // Frontiers can take a second third, less the reserve.
    private readonly long _crawlBytesMax = Math.Clamp((2 * budget.Index) - CrawlReserveBytes, budget.Index, budget.State);

    // Each group has a least share of the caches, and its own limit for replies. With many groups, these add up.
    private readonly long _heldBytesMax = budget.State;
    private readonly long _replyBytesMax = Math.Max(budget.Replies, QueueLimits.SessionBytesTotalMax);
    private readonly ChangeSignal _short = new();
    private long _bytes;
    private long _packedBytes;
    private long _heldBytes;
    private long _replyBytes;

    /// <summary>What clients cannot add.</summary>
    public MemoryAlarms Alarms =>
        (Volatile.Read(ref _bytes) > _clientsBytesMax || HoldsTooMuch ? MemoryAlarms.Data : 0)
        | (Volatile.Read(ref _replyBytes) > _replyBytesMax ? MemoryAlarms.Replies : 0);

    /// <summary>Whether there is an alarm.</summary>
    public bool IsShort => Alarms != MemoryAlarms.None;

    /// <summary>Whether the cluster itself can add no data either.</summary>
    public bool IsFull => Volatile.Read(ref _bytes) > _bytesMax || BytesWithCrawls > _crawlBytesMax;

    /// <summary>Why data is refused, and what to do.</summary>
    public string Refusal =>
        Alarms == MemoryAlarms.Replies
            ? $"the node takes no more leases: their replies need more than {_replyBytesMax >> 20} MiB; "
                + "stop some consumers, or give all nodes more memory"
        : HoldsTooMuch
            ? $"the node takes no more data: its groups, caches and crawls hold {Volatile.Read(ref _heldBytes) >> 20} MiB; "
                + "delete some data, or give all nodes more memory"
        : $"the node takes no more data: keys and the index of messages need a quarter of its memory ({_clientsBytesMax >> 20} MiB); "
            + "delete some, or give all nodes more memory";

    /// <summary>The refusal while it applies; otherwise null.</summary>
    public HealthCondition? Condition => IsShort ? new(ConditionKind.MemoryFull, default, Refusal) : null;

    private long BytesWithCrawls => Volatile.Read(ref _bytes) + Volatile.Read(ref _packedBytes);

    private bool HoldsTooMuch =>
        Volatile.Read(ref _heldBytes) > _heldBytesMax
        || (Volatile.Read(ref _packedBytes) > 0 && BytesWithCrawls > _crawlBytesMax / 8 * ClientsEighthsMax);

    /// <summary>Whether the frontiers of a machine are too large to be in memory beside those of a snapshot.</summary>
    public bool LacksRoomBeside(MemoryUse use) => use.Packed > _crawlBytesMax / 4;

    /// <summary>Refuses a client's command.</summary>
    /// <param name="alarms">The alarms of all members that concern it.</param>
    /// <exception cref="WetwareException">There is one.</exception>
    public void RequireNone(MemoryAlarms alarms)
    {
        if (alarms != MemoryAlarms.None)
        {
            throw new WetwareException(FailureReason.Exhausted, (Alarms & alarms) != 0 ? Refusal : OtherRefusal);
        }
    }

    /// <summary>Called when the memory of a machine has changed.</summary>
    public void Change(MemoryUse before, MemoryUse now)
    {
        Invariant.Check(Interlocked.Add(ref _bytes, now.Needed - before.Needed) >= 0);
        Invariant.Check(Interlocked.Add(ref _packedBytes, now.Packed - before.Packed) >= 0);
        Invariant.Check(Interlocked.Add(ref _heldBytes, now.Held - before.Held) >= 0);
        Invariant.Check(Interlocked.Add(ref _replyBytes, now.Replies - before.Replies) >= 0);
        if (IsShort)
        {
            _short.Raise();
        }
    }

    /// <summary>Logs a shortage once a minute, until it is cancelled.</summary>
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
