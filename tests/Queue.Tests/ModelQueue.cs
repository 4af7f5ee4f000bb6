using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>A queue of the model.</summary>
internal sealed class ModelQueue
{
    public required string Name { get; init; }

    public required QueueOptions Options { get; set; }

    public required int Number { get; init; }

    public List<ModelMessage> Messages { get; private init; } = [];

    /// <summary>The current generation of deduplication keys. <c>OldKeys</c> is the previous generation.</summary>
    public HashSet<string> Keys { get; private set; } = [];

    public HashSet<string> OldKeys { get; private set; } = [];

    public ulong KeysSince { get; set; }

    public void ForgetKeys(ulong clock)
    {
        if (Options.DedupeMilliseconds > 0 && clock - KeysSince >= Options.DedupeMilliseconds)
        {
            OldKeys = clock - KeysSince < 2 * Options.DedupeMilliseconds ? Keys : [];
            (Keys, KeysSince) = ([], clock);
        }
    }

    /// <summary>The time of publication for each offset.</summary>
    public List<ulong> Times { get; private init; } = [];

    /// <summary>The messages of one second are kept as long as the last of them.</summary>
    public bool IsTooOld(ModelMessage message, ulong clock)
    {
        var second = Times.Take((int)message.Offset + 1).Aggregate((start, time) => time - start < 1_000 ? start : time);
        return Times.FindLast(time => time < second + 1_000) + Options.RetentionMilliseconds <= clock;
    }

    public bool IsPaused { get; set; }

    /// <summary>The numbers of the queues that get its new messages.</summary>
    public List<int> Subscribers { get; private init; } = [];

    /// <summary>For each start that may still count against the rate, the time from which it counts for a period.</summary>
    public List<ulong> Starts { get; private set; } = [];

    /// <summary>When the next start is due at an even pace, in milliseconds times the rate.</summary>
    public ulong Paced { get; private set; }

    /// <summary>Whether the pause and the limits allow so many further leases at once.</summary>
    public bool Allows(int count, ulong clock)
    {
        var (most, period) = ((ulong)Options.RateMax, (ulong)Options.RatePeriodMilliseconds);
        var leased = Count(MessageState.Leased) + (ulong)count;
        var started = (ulong)(Starts.Count(time => time + period >= clock) + count);
        var lastDue = Math.Max(Paced, clock * most) + ((ulong)(count - 1) * period);
        return !IsPaused
            && (Options.ConcurrencyMax == 0 || leased <= Options.ConcurrencyMax)
            && (most == 0 || (started <= most && lastDue <= (clock * most) + (most * period / 10)));
    }

    public void Start(ulong clock)
    {
        if (Options.RateMax > 0)
        {
            var period = Options.RatePeriodMilliseconds;
            var slice = (ulong)Math.Ceiling(period / 256.0);
            Starts = [.. Starts.Where(time => time + period >= clock).Select(time => time / slice == clock / slice ? clock : time), clock];
            Paced = Math.Max(Paced, clock * Options.RateMax) + period;
        }
    }

    public void Change(QueueOptions options)
    {
        if (options.RateMax == 0)
        {
            Starts = [];
        }
        else if (options.RatePeriodMilliseconds != Options.RatePeriodMilliseconds)
        {
            Starts = Starts.ConvertAll(_ => Starts[^1]);
        }

        if ((options.RateMax, options.RatePeriodMilliseconds) != (Options.RateMax, Options.RatePeriodMilliseconds))
        {
            Paced = 0;
        }

        Options = options;
    }

    public ulong NextOffset { get; set; }

    public ulong NextOrder { get; set; } = 1;

    public ulong Acked { get; set; }

    public ulong Dropped { get; set; }

    public ulong Duplicates { get; set; }

    public ulong Refused { get; set; }

    public ulong Expired { get; set; }

    public ulong Nacked { get; set; }

    /// <summary>Whether the current transaction has added messages.</summary>
    public bool Grew { get; set; }

    /// <summary>
    /// What has moved here with dead letters in the current transaction, less what has left. This has no influence on limits.
    /// </summary>
    public (long Messages, long Bytes) Moved { get; set; }

    public ulong MessagesMax => Options.MessagesMax == 0 ? ulong.MaxValue : Options.MessagesMax;

    public ulong BytesMax => Options.BytesMax == 0 ? ulong.MaxValue : Options.BytesMax;

    public ulong Bytes => Messages.Aggregate(0UL, (sum, message) => sum + message.Bytes);

    /// <summary>The limit that the current transaction has exceeded; Ok for none.</summary>
    public QueueStatus Room
    {
        get
        {
            var (count, bytes) = ((ulong)(Messages.Count - Moved.Messages), (ulong)((long)Bytes - Moved.Bytes));
            return !Grew || Options.DropsOldest ? QueueStatus.Ok
                : count > MessagesMax ? QueueStatus.QueueMessagesFull
                : bytes > BytesMax ? QueueStatus.QueueBytesFull
                : QueueStatus.Ok;
        }
    }

    public QueueStats Stats =>
        new()
        {
            Ready = Count(MessageState.Ready),
            Delayed = Count(MessageState.Delayed),
            Leased = Count(MessageState.Leased),
            Dead = Count(MessageState.Dead),
            Accepted = NextOffset,
            Acked = Acked,
            Dropped = Dropped,
            Duplicates = Duplicates,
            Refused = Refused,
            Expired = Expired,
            Nacked = Nacked,
            Bytes = Bytes,
            Waiting = Count(MessageState.Waiting),
        };

    public ModelQueue Copy() =>
        new()
        {
            Name = Name,
            Options = Options,
            Number = Number,
            IsPaused = IsPaused,
            Subscribers = [.. Subscribers],
            Starts = [.. Starts],
            Paced = Paced,
            Messages = Messages.ConvertAll(m => m.Copy()),
            Times = [.. Times],
            Keys = [.. Keys],
            OldKeys = [.. OldKeys],
            KeysSince = KeysSince,
            NextOffset = NextOffset,
            NextOrder = NextOrder,
            Acked = Acked,
            Dropped = Dropped,
            Duplicates = Duplicates,
            Refused = Refused,
            Expired = Expired,
            Nacked = Nacked,
        };

    /// <summary>The messages that wait in a group, in their order.</summary>
    public List<ModelMessage> WaitingIn(ulong group) =>
        [.. Messages.Where(m => m.Group == group && m.State == MessageState.Waiting).OrderBy(m => m.Order)];

    public ModelMessage LeaderOf(ulong group) => Messages.Single(m => m.Group == group && m.Leads);

    public ulong Count(MessageState state) => (ulong)Messages.Count(m => m.State == state);
}
