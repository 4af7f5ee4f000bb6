using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Wetware.Core;
using Wetware.Core.Text;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Converts the cluster's rejections of queue commands to exceptions, and checks limits before a command is sent.</summary>
internal static class QueueFailures
{
    /// <exception cref="WetwareException">The name is too long.</exception>
    public static void RequireName(string name) =>
        PeerText.Require("the name of a queue", Encoding.UTF8.GetByteCount(name), ExceededLimit.Of(QueueLimits.QueueNameBytesMax));

    /// <summary>Checks a message and creates its operation.</summary>
    /// <exception cref="WetwareException">
    /// A part of the message exceeds a limit, or the message has no key although the queue has deduplication, or the other way round.
    /// </exception>
    public static QueueOperation Publish(QueueBinding binding, ReadOnlyMemory<byte> payload, in PublishOptions options)
    {
        var queue = binding.Queue;
        PeerText.Require("a message's payload", payload.Length, ExceededLimit.Of(QueueLimits.PayloadBytesMax));
        PeerText.Require("a message's priority", options.Priority, ExceededLimit.Of(QueueLimits.PriorityMax));
        ArgumentOutOfRangeException.ThrowIfNegative(options.Priority, nameof(options));
        var delay = DelayOf(queue, options);
        var headers = HeaderCodec.Encode(options.Headers);
        if (!headers.IsEmpty)
        {
            const int LengthBytes = 4;
            var bytes = payload.Length + headers.Length + LengthBytes;
            PeerText.Require("a message's payload with its headers", bytes, ExceededLimit.Of(QueueLimits.PayloadBytesMax));
        }

        if (options.Json?.Enums.Header is { } enums)
        {
            var bytesMax = queue.Options.BytesMax is > 0 and < QueueLimits.PayloadBytesMax
                ? (long)queue.Options.BytesMax
                : QueueLimits.PayloadBytesMax;
            headers = enums.AddTo(headers, bytesMax - payload.Length - sizeof(int));
        }

        if (queue.Options.Dedupe != (options.Key is not null))
        {
            throw new WetwareException(
                FailureReason.Invalid,
                queue.Options.Dedupe
                    ? $"queue '{queue.Name}' has deduplication, so every message needs a key"
                    : $"queue '{queue.Name}' has no deduplication, so a message cannot have a key"
            );
        }

        PeerText.Require("a message's key", options.Key?.Length ?? 0, ExceededLimit.Of(QueueLimits.KeyBytesMax));
        var operation = options.Key is { } key
            ? QueueOperation.Enqueue(binding.Id, key, payload, delay)
            : QueueOperation.Enqueue(binding.Id, payload, delay);
        return operation with
        {
            Headers = headers,
            TakesTrace = TraceHeaders.Fit(payload.Length + headers.Length, queue.Options),
            IsScheduled = options.At is not null,
            Priority = (byte)options.Priority,
            Group = NumberOf(options.Group),
            TimeToLiveMilliseconds = LongMilliseconds(options.TimeToLive, "a message's time to live"),
        };
    }

    /// <summary>
    /// Returns the delay of a message, or its scheduled time in Unix milliseconds. The local clock is used only to refuse a time that is
    /// too far away.
    /// </summary>
    /// <exception cref="WetwareException">The message cannot wait so long.</exception>
    private static ulong DelayOf(MessageQueue queue, in PublishOptions options)
    {
        var wait = options.At is { } at ? TimeSpan.FromTicks(Math.Max(0, (at - TimeProvider.System.GetUtcNow()).Ticks)) : options.Delay;
        var delay = LongMilliseconds(wait, "a message's delay");
        var problem =
            options.At is not null && options.Delay != TimeSpan.Zero ? "a message can have a delay or a time, not both"
            : options.Group is not null && (delay > 0 || options.At is not null)
                ? "a message of a group cannot have a delay, because the next ones would wait too"
            : options.TimeToLive > TimeSpan.Zero && options.TimeToLive <= wait
                ? "the message would expire before it is delivered: its time to live counts from now, and includes its delay"
            : queue.Options.RetentionMilliseconds is > 0 and var retention && retention <= delay
                ? $"the message would be removed before it is delivered: the retention of queue '{queue.Name}' is shorter than its delay"
            : null;
        return problem is not null ? throw new WetwareException(FailureReason.Invalid, problem)
            : options.At is { } time ? (ulong)Math.Max(0, time.ToUnixTimeMilliseconds())
            : delay;
    }

    /// <summary>Returns the number that stands for a message group in commands: a hash of its name, or 0 for no group.</summary>
    public static ulong NumberOf(string? group) =>
        group is null ? 0 : Math.Max(1, BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(group))));

    /// <summary>Converts a delay or a time to live to milliseconds, rounding up.</summary>
    /// <exception cref="WetwareException">It exceeds the limit.</exception>
    public static ulong LongMilliseconds(TimeSpan time, string what)
    {
        RequireNotNegative(time, what);
        var milliseconds = (long)Math.Ceiling(time.TotalMilliseconds);
        PeerText.Require(what, milliseconds, ExceededLimit.Of((long)QueueLimits.TimeToLiveMillisecondsMax));
        return (ulong)milliseconds;
    }

    /// <summary>Decodes the headers of a message.</summary>
    /// <exception cref="WetwareException">They are malformed.</exception>
    public static IReadOnlyDictionary<string, string> Headers(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            return HeaderCodec.Decode(bytes);
        }
        catch (Capnp.DecodeException malformed)
        {
            throw new WetwareException(FailureReason.Invalid, "the message has malformed headers", malformed);
        }
    }

    /// <summary>Converts the visibility timeout of a lease to milliseconds, rounding up.</summary>
    /// <exception cref="WetwareException">It exceeds the limit.</exception>
    public static uint Milliseconds(TimeSpan time, string what)
    {
        RequireNotNegative(time, what);
        var milliseconds = Math.Ceiling(time.TotalMilliseconds);
        PeerText.Require(what, (long)milliseconds, ExceededLimit.Of((long)QueueLimits.DelayMillisecondsMax));
        return (uint)milliseconds;
    }

    /// <exception cref="WetwareException">The command had no effect.</exception>
    public static void ThrowUnlessOk(QueueStatus status, string queue, in QueueOptions options = default)
    {
        if (status != QueueStatus.Ok)
        {
            throw Explain(status, queue, options);
        }
    }

    /// <summary>The failure of a lookup by name. A call on an opened queue uses its id, and fails as <see cref="Explain"/> says.</summary>
    public static WetwareException NoSuchName(string queue) => new(FailureReason.NotFound, $"there is no queue '{queue}'");

    /// <summary>Describes a rejection.</summary>
    public static WetwareException Explain(QueueStatus status, string queue, in QueueOptions options = default) =>
        status switch
        {
            QueueStatus.QueueUnknown => new(
                FailureReason.NotFound,
                $"there is no queue '{queue}' with the id that was opened, because it was deleted; if it was created again, open it again"
            ),
            QueueStatus.QueueDiffers => new(FailureReason.Conflict, $"queue '{queue}' exists with other options"),
            QueueStatus.QueueElsewhere => new(FailureReason.Conflict, $"queue '{queue}' is in another group"),
            QueueStatus.QueueMoving => new(FailureReason.Unavailable, "a split is still moving the queue; see 'ww group ls'"),
            QueueStatus.QueuesFull => Exhausted($"no room for queue '{queue}'", nameof(QueueLimits.QueuesMax), QueueLimits.QueuesMax),
            QueueStatus.AccountFull => new(
                FailureReason.Exhausted,
                $"no room for '{queue}': this client has created as many queues ({QueueLimits.AccountQueuesMax}) or keys "
                    + $"({QueueLimits.AccountKeysMax}, with {QueueLimits.AccountKeyBytesMax >> 30} GiB) as one client can; delete some"
            ),
            QueueStatus.LeaseLost => new(
                FailureReason.Conflict,
                $"a lease on queue '{queue}' is lost: it expired or was ended, and another consumer may have the message"
            ),
            QueueStatus.Conflict => new(FailureReason.Invalid, "two operations of the transaction refer to the same message"),
            QueueStatus.Full => new(
                FailureReason.Exhausted,
                $"no room for '{queue}': all queues together are full ({QueueLimits.MessagesMax} messages or "
                    + $"{QueueLimits.PayloadBytesTotalMax >> 30} GiB), or all keys ({QueueLimits.KeyValuesMax} or "
                    + $"{QueueLimits.KeyValueBytesTotalMax >> 30} GiB without large values); delete some"
            ),
            QueueStatus.QueueMessagesFull => Full(queue, "messages", nameof(QueueOptions.MessagesMax), options.MessagesMax),
            QueueStatus.QueueBytesFull => Full(queue, "bytes", nameof(QueueOptions.BytesMax), options.BytesMax),
            QueueStatus.QueueAcceptedFull => Exhausted(
                $"queue '{queue}' has accepted as many messages as it can",
                nameof(QueueOptions.AcceptedMax),
                (long)options.AcceptedMax,
                "; 'ww queue update --accepted' raises it"
            ),
            QueueStatus.QueueKeysFull => Exhausted(
                $"queue '{queue}' remembers as many keys as it can",
                nameof(QueueLimits.KeysMax),
                QueueLimits.KeysMax,
                "; acks and purges free none, so use a queue that forgets keys sooner (--dedupe-for) or has more partitions"
            ),
            QueueStatus.QueueSpanFull => Full(
                queue,
                "messages since its oldest one",
                nameof(QueueLimits.OffsetSpanMax),
                QueueLimits.OffsetSpanMax
            ),
            QueueStatus.KeyMismatch => new(
                FailureReason.Invalid,
                $"queue '{queue}' requires a key and the message has none, or the other way round"
            ),
            QueueStatus.QueueIsLog => new(
                FailureReason.Invalid,
                $"queue '{queue}' is a log, and a consumer would delete its entries; read it with FollowAsync or 'ww queue peek'"
            ),
            QueueStatus.QueueHasSubscribers => new(
                FailureReason.Invalid,
                $"queue '{queue}' has subscribers, which get all its messages, so it cannot be consumed, read, limited, retained or used as a "
                    + $"log; use the queue of a subscriber, or end the subscriptions with 'ww queue unsubscribe {queue} SUBSCRIBER'"
            ),
            QueueStatus.QueueNotEmpty => new(FailureReason.Conflict, $"queue '{queue}' still has messages; purge it first"),
            QueueStatus.OffsetDiffers => new(FailureReason.Conflict, $"the next offset of queue '{queue}' is not the expected one"),
            QueueStatus.NotDead => new(FailureReason.NotFound, "the message is not dead, or does not exist"),
            QueueStatus.SessionUnknown or QueueStatus.SessionStale => new(
                FailureReason.OutcomeUnknown,
                "the session has ended; the command may have taken effect"
            ),
            _ => new(FailureReason.Invalid, $"the queue machine refused the command as malformed ({status})"),
        };

    private static void RequireNotNegative(TimeSpan time, string what)
    {
        if (time < TimeSpan.Zero)
        {
            throw new ArgumentOutOfRangeException(nameof(time), time, $"{what} cannot be negative");
        }
    }

    private static WetwareException Full(string queue, string what, string limit, ulong value) =>
        Exhausted($"queue '{queue}' has as many {what} as it can have", limit, (long)value);

    private static WetwareException Exhausted(string message, string limit, long value, string advice = "")
    {
        var exceeded = new ExceededLimit(limit, value);
        return new(FailureReason.Exhausted, $"{message} (the limit is {LimitText.Amount(exceeded)}){advice}") { Limit = exceeded };
    }
}
