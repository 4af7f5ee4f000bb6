using Wetware.Capnp;
using Wetware.Core;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Replication;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>
/// Advances the replicated clock for linearizable reads when the tick command of <see cref="DueTimer"/> is overdue, as it is after an
/// outage. Concurrent reads share one command. Safe for concurrent use.
/// </summary>
/// <remarks>
/// A key expires at 9:30. All nodes stop at 9:00, and start again at 9:45. An election applies no command, so the replicated clock still
/// shows 9:00, and a read would find the key. The replica cannot hide the key by its own clock, because another replica, whose clock is a
/// little behind, could then show the key again. So the read commits a tick command first. If it cannot, it fails if its answer
/// has such a key. Other reads succeed, so that they work while disks hang.
/// </remarks>
internal sealed class OverdueTicks(GroupReplica replica)
{
    /// <summary>
    /// A tick command is overdue after this many milliseconds. That is much longer than a commit, so the reads of a working group do not
    /// wait for the disk, however often its keys expire.
    /// </summary>
    private const ulong LateMillisecondsMax = 250;

    /// <summary>How long reads wait for the command.</summary>
    private static readonly TimeSpan s_waitMax = TimeSpan.FromSeconds(2);

    private readonly ReadCoalescer<OutcomeKind> _ticks = new(() => ProposeAsync(replica));

    // The next deadline as of an applied entry. It is kept, because finding it visits each queue with a retention. Owned by the Raft loop.
    private (LogIndex Applied, ulong Due) _next;

    /// <summary>Whether a deadline has passed a while ago, and no recent command has advanced the clock. Must be called on the Raft loop.</summary>
    public bool IsOverdue(QueueMachine machine)
    {
        var now = replica.Group.ReadClock(replica.Loop.Now);
        if (now <= machine.Clock + LateMillisecondsMax)
        {
            return false;
        }

        var applied = replica.Group.Applied.Index;
        if (_next.Applied != applied)
        {
            _next = (applied, machine.NextDue);
        }

        return _next.Due > 0 && now > _next.Due + LateMillisecondsMax;
    }

    /// <summary>The latest expiry, as a date, of a key that a read must not show any more. Must be called on the Raft loop.</summary>
    public ulong ExpiredBy(QueueMachine machine) => machine.Dates.DateOf(replica.Group.ReadClock(replica.Loop.Now) - LateMillisecondsMax);

    /// <summary>Whether an answer shows a client's key as present whose expiry is at or before a date.</summary>
    public static bool ShowsExpired(ReadOnlyMemory<byte> query, ReadOnlyMemory<byte> answer, ulong date)
    {
        using var answered = new MessageReader();
        answered.Open(answer);
        var wire = answered.GetRoot<Wire.Answer.Reader>();
        if (wire.Which != Wire.Answer.Which.Keys)
        {
            return false;
        }

        foreach (var key in wire.Keys.List)
        {
            if (key.Expires > 0 && key.Expires <= date && !key.Key.Span.StartsWith(QueueLimits.ReservedNames))
            {
                // A past change stays true after its key has expired.
                using var asked = new MessageReader();
                asked.Open(query);
                return asked.GetRoot<Wire.Query.Reader>().Which != Wire.Query.Which.Changes;
            }
        }

        return false;
    }

    /// <summary>Proposes a tick command. One that the group does not store in time counts as refused.</summary>
    public Task<OutcomeKind> TickAsync() => _ticks.ReadAsync();

    private static async Task<OutcomeKind> ProposeAsync(GroupReplica replica)
    {
        var tick = GroupCalls.Encode(QueueCommand.Tick);
        var proposal = replica.ProposeAsync(tick, new Recipient(Reply: null, Resumption.Alone), CancellationToken.None).AsTask();
        try
        {
            return (await proposal.WaitAsync(s_waitMax, replica.Loop.Time).ConfigureAwait(false)).Kind;
        }
        catch (TimeoutException)
        {
            return OutcomeKind.Refused;
        }
    }
}
