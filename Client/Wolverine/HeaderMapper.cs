using Wetware.Client;
using Wetware.Protocol.Queues;
using Wolverine;
using Wolverine.Configuration;
using Wolverine.Transports;

namespace Wetware.Wolverine;

/// <summary>
/// Converts between Wolverine envelopes and queue messages. The payload is the envelope's serialized body. All other fields are headers
/// with Wolverine's names.
/// </summary>
internal sealed class HeaderMapper : EnvelopeMapper<IReadOnlyDictionary<string, string>, Dictionary<string, string>>
{
    /// <summary>The initial capacity for headers: the number that Wolverine writes for most messages.</summary>
    private const int UsualHeaders = 17;

    private readonly Endpoint _endpoint;

    public HeaderMapper(Endpoint endpoint)
        : base(endpoint)
    {
        _endpoint = endpoint;
        MapPropertyToHeader(static envelope => envelope.GroupId!, EnvelopeConstants.GroupIdKey);
        MapPropertyToHeader(static envelope => envelope.DeduplicationId!, EnvelopeConstants.DeduplicationIdKey);
    }

    /// <remarks>
    /// The cluster cannot delay a message that belongs to a message group (messages that are delivered in order). So a scheduled message is
    /// published without its group. When it is due, the listener publishes it again with the group.
    /// </remarks>
    public OutgoingMessage Write(Envelope envelope)
    {
        var payload = envelope.Data;
        var headers = new Dictionary<string, string>(UsualHeaders, StringComparer.Ordinal);
        MapEnvelopeToOutgoing(envelope, headers);
        var group = envelope.ScheduledTime is null && !string.IsNullOrEmpty(envelope.GroupId) ? envelope.GroupId : null;
        return new(
            payload,
            new()
            {
                Headers = headers,
                At = envelope.ScheduledTime,
                Group = group,
            }
        );
    }

    /// <summary>Converts an envelope to a dead letter, which has neither a scheduled time nor a message group.</summary>
    public OutgoingMessage WriteDeadLetter(Envelope envelope, Exception? failure)
    {
        var message = Write(envelope);
        return message with
        {
            Options = new() { Headers = message.Options.Headers },
            IsRepeat = true,
            Letter = envelope is Delivery { Origin: var (queue, offset) }
                ? Describe(queue, offset, (uint)envelope.Attempts, failure, envelope)
                : null,
        };
    }

    /// <summary>Creates the dead letter for a message that cannot be read as an envelope. Its headers are kept unchanged.</summary>
    public static OutgoingMessage WriteMalformed(in QueueMessage message, Uri source, Exception failure)
    {
        var reason = new Envelope { Destination = source };
        DeadLetterQueueConstants.StampFailureMetadata(reason, failure);
        var headers = new Dictionary<string, string>(message.Headers, StringComparer.Ordinal);
        foreach (var (key, value) in reason.Headers)
        {
            headers[key] = value ?? "";
        }

        return new(message.Payload, new() { Headers = headers })
        {
            IsRepeat = true,
            Letter = Describe(message.QueueName, message.Offset, message.Attempts, failure, reason),
        };
    }

    /// <summary>
    /// Fills an envelope from a message. A message from outside Wolverine gets an id, and the listener's default content type.
    /// </summary>
    /// <exception cref="FormatException">A header is malformed.</exception>
    public void Read(in QueueMessage message, Envelope envelope)
    {
        envelope.Data = message.PayloadSpan.ToArray();
        MapIncomingToEnvelope(envelope, message.Headers);
        envelope.ContentType ??= _endpoint.DefaultSerializer?.ContentType;
        envelope.Id = envelope.Id == Guid.Empty ? Guid.CreateVersion7() : envelope.Id;
        envelope.SentAt = envelope.SentAt == default ? DateTimeOffset.UtcNow : envelope.SentAt;

        if (
            envelope.Headers.TryGetValue(DeadLetterQueueConstants.OriginalDestinationHeader, out var source)
            && source == _endpoint.Uri.ToString()
        )
        {
            BeginAgain(envelope, message.Offset);
        }

        // Subtract one, because Wolverine counts the present attempt itself when it runs the handler.
        envelope.Attempts += (int)message.Attempts - 1;
    }

    protected override void writeOutgoingHeader(Dictionary<string, string> outgoing, string key, string value)
    {
        if (value is not null)
        {
            outgoing[key] = value;
        }
    }

    protected override bool tryReadIncomingHeader(IReadOnlyDictionary<string, string> incoming, string key, out string? value) =>
        incoming.TryGetValue(key, out value);

    protected override void writeIncomingHeaders(IReadOnlyDictionary<string, string> incoming, Envelope envelope)
    {
        envelope.Headers.EnsureCapacity(incoming.Count);
        foreach (var (key, value) in incoming)
        {
            envelope.Headers[key] = value;
        }
    }

    /// <summary>Describes a failure. Without its exception, the headers that Wolverine has stamped tell it.</summary>
    private static DeadLetter Describe(string queue, ulong offset, uint attempts, Exception? failure, Envelope stamped)
    {
        var type = Header(DeadLetterQueueConstants.ExceptionTypeHeader).Split('`')[0].Split('.')[^1];
        var error = failure is null ? $"{type}: {Header(DeadLetterQueueConstants.ExceptionMessageHeader)}" : ExceptionText.Summary(failure);
        var stack = failure is null ? Header(DeadLetterQueueConstants.ExceptionStackHeader) : ExceptionText.Stack(failure);
        return new(queue, offset, attempts, ExceptionText.Shorten(error, QueueLimits.ErrorBytesMax), Time: default) { StackTrace = stack };

        string Header(string name) => stamped.Headers.GetValueOrDefault(name) ?? "";
    }

    /// <summary>Gives a dead letter that an operator has moved back all its attempts again.</summary>
    private void BeginAgain(Envelope envelope, ulong offset)
    {
        // Without the header, a copy for a later attempt does not begin again too.
        envelope.Headers.Remove(DeadLetterQueueConstants.OriginalDestinationHeader);
        envelope.Attempts = 0;
        if (_endpoint.Mode == EndpointMode.Durable)
        {
            // The inbox may still know the id, and would discard the message. The new id is the same for each delivery.
            envelope.Id = new(
                System.Security.Cryptography.SHA256.HashData([.. envelope.Id.ToByteArray(), .. BitConverter.GetBytes(offset)]).AsSpan(0, 16)
            );
        }
    }
}
