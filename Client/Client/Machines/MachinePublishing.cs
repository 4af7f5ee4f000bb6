using System.Buffers;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Publishes values, and messages with options, from a state machine.</summary>
public static class MachinePublishing
{
    /// <summary>
    /// The longest delay of a message, in days. It is far below the limit of a queue, so that a queue whose clock differs from the
    /// machine's does not refuse the message.
    /// </summary>
    private const int WaitDaysMax = 18_250;

    /// <summary>
    /// Publishes a message exactly once.
    /// </summary>
    /// <param name="context">The context of the machine.</param>
    /// <param name="queue">The name of the queue.</param>
    /// <param name="payload">With the headers, at most <see cref="QueueLimits.PayloadBytesMax"/> bytes.</param>
    /// <param name="options">
    /// Any options except <c>Key</c> and <c>IdempotencyKey</c>. A delay counts from <see cref="MachineContext.Date"/>.
    /// </param>
    /// <exception cref="ArgumentException">An argument is invalid. If the machine does not catch this, it stops.</exception>
    public static void Publish(this MachineContext context, string queue, ReadOnlySpan<byte> payload, PublishOptions options)
    {
        ArgumentNullException.ThrowIfNull(context);
        if (options == default)
        {
            context.Publish(queue, payload);
            return;
        }

        var wait = (options.At - context.Date) ?? options.Delay;
        if (FindBrokenRule(options, wait) is { } rule)
        {
            throw context.RefuseOptions(rule);
        }

        // The headers are sorted, because the order of a dictionary can differ between replicas.
        var headers = HeaderCodec.Encode(
            options.Headers is null ? null : new SortedDictionary<string, string>(options.Headers.ToDictionary(), StringComparer.Ordinal)
        );
        if (payload.Length + headers.Length > context.MessageBytesMax)
        {
            throw context.RefuseOptions($"a published message has at most {context.MessageBytesMax} bytes with its headers");
        }

        var date = wait > TimeSpan.Zero ? (ulong)context.Date.ToUnixTimeMilliseconds() + Milliseconds(wait) : 0;
        var group = QueueFailures.NumberOf(options.Group);
        context.PublishWith(queue, payload, new(date, Milliseconds(options.TimeToLive), group, (byte)options.Priority, headers));
    }

    /// <summary>Publishes a value exactly once.</summary>
    /// <param name="context">The context of the machine.</param>
    /// <param name="queue">The name of the queue.</param>
    /// <param name="value">The value.</param>
    /// <param name="serializer">Must write the same bytes on each replica.</param>
    /// <param name="options">
    /// Any options except <c>Key</c> and <c>IdempotencyKey</c>. A delay counts from <see cref="MachineContext.Date"/>.
    /// </param>
    /// <exception cref="ArgumentException">An argument is invalid. If the machine does not catch this, it stops.</exception>
    public static void Publish<T>(
        this MachineContext context,
        string queue,
        T value,
        IPayloadSerializer<T> serializer,
        PublishOptions options = default
    )
    {
        ArgumentNullException.ThrowIfNull(serializer);
        var payload = new ArrayBufferWriter<byte>();
        serializer.Serialize(value, payload);
        context.Publish(queue, payload.WrittenSpan, options);
    }

    private static ulong Milliseconds(TimeSpan time) => (ulong)Math.Ceiling(time.TotalMilliseconds);

    /// <summary>
    /// Returns why the options are invalid; null if they are valid. This is checked early, because a message that its queue refuses would
    /// block all later messages of the machine.
    /// </summary>
    private static string? FindBrokenRule(in PublishOptions options, TimeSpan wait) =>
        options switch
        {
            { Key: not null } or { IdempotencyKey: not null } => "a machine publishes each message once, so it gives it no key",
            { Priority: < 0 or > QueueLimits.PriorityMax } => $"a priority is from 0 to {QueueLimits.PriorityMax}",
            { Delay.Ticks: < 0 } or { TimeToLive.Ticks: < 0 } => "a delay or a time to live is not negative",
            { At: not null, Delay.Ticks: > 0 } => "a message can have a delay or a time, not both",
            { Group: not null } and ({ At: not null } or { Delay.Ticks: > 0 }) =>
                "a message of a group cannot have a delay, because the next ones would wait too",
            _ when Math.Max(wait.TotalDays, options.TimeToLive.TotalDays) > WaitDaysMax =>
                $"a delay or a time to live is at most {WaitDaysMax} days",
            { TimeToLive.Ticks: > 0 } when options.TimeToLive <= wait => "the message would expire before it is delivered",
            { Headers: { } headers } when headers.Values.Any(static value => value is null) => "a header has a value",
            _ => null,
        };
}
