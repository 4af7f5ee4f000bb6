using System.Buffers;
using System.Globalization;
using System.Text;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Makes the messages of a recurring publish.</summary>
internal static class RecurringMessages
{
    /// <summary>Returns a definition that publishes a value.</summary>
    public static RecurringPublish WithValue<T>(RecurringPublish definition, T value, IPayloadSerializer<T> serializer)
    {
        var payload = new ArrayBufferWriter<byte>();
        serializer.Serialize(value, payload);
        var headers = definition.Headers;
        if (TypedPayloads.JsonOf(serializer)?.Enums.Header is { } enums)
        {
            var room = RecurringLimits.RecurringMessageBytesMax - payload.WrittenCount;
            headers = HeaderCodec.Decode(enums.AddTo(HeaderCodec.Encode(headers), room));
        }

        return definition with
        {
            Payload = payload.WrittenMemory,
            Headers = headers,
        };
    }

    /// <summary>Adds the message of an occurrence to a transaction.</summary>
    public static void AddOccurrence(QueueTransaction transaction, PartitionedQueue queue, RecurringPublish definition, DateTimeOffset due)
    {
        var time = due.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
        var headers = HeadersOf(definition);
        headers[RecurringPublish.OccurrenceHeader] = time;
        Add(transaction, queue, definition, time, headers);
    }

    /// <summary>Adds a message outside the schedule.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="queue">The queue of the definition.</param>
    /// <param name="definition">The recurring publish.</param>
    /// <param name="idempotencyKey">The idempotency key of the request, so that a repeat makes the same message; null for none.</param>
    public static void AddTrigger(QueueTransaction transaction, PartitionedQueue queue, RecurringPublish definition, string? idempotencyKey)
    {
        var id = idempotencyKey is null ? Guid.NewGuid().ToByteArray() : RequestHash.OfKey(idempotencyKey);
        Add(transaction, queue, definition, Convert.ToHexString(id.Span), HeadersOf(definition));
    }

    /// <summary>Whether the queue has an unfinished message of a definition that skips occurrences meanwhile.</summary>
    public static async Task<bool> IsUnfinishedAsync(PartitionedQueue queue, RecurringPublish definition, CancellationToken stop)
    {
        var group = GroupOf(definition);
        var partition = await queue.Choose(new() { Group = group }).BindAsync(stop).ConfigureAwait(false);
        var query = QueueQuery.ScanOf(ScanIndex.Group, partition.Id, QueueFailures.NumberOf(group), count: 0);
        var answer = await partition.Commands.QueryAsync(query, stop).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(answer.Status, queue.Name);
        return answer.Total > 0;
    }

    /// <summary>
    /// The message group. The queue indexes its open messages by group, so a group finds the last run in any backlog, also one that was
    /// triggered by hand or has come back from the dead letters.
    /// </summary>
    private static string? GroupOf(RecurringPublish definition) =>
        definition.Group ?? (definition.SkipWhileUnfinished ? $"{RecurringPublish.NameHeader}/{definition.Name}" : null);

    /// <summary>
    /// Adds a message to a transaction. A key is made from the definition's name and the <c>id</c>. It chooses the partition unless the
    /// definition has a message group, and is sent as the deduplication key if the queue has deduplication.
    /// </summary>
    private static void Add(
        QueueTransaction transaction,
        PartitionedQueue queue,
        RecurringPublish definition,
        string id,
        Dictionary<string, string> headers
    )
    {
        var options = new PublishOptions
        {
            Key = Encoding.UTF8.GetBytes($"{definition.Name}@{id}"),
            Group = GroupOf(definition),
            Headers = headers,
        };
        var partition = queue.Choose(options);
        transaction.Publish(partition, definition.Payload, partition.Options.Dedupe ? options : options with { Key = null });
    }

    private static Dictionary<string, string> HeadersOf(RecurringPublish definition) =>
        new(definition.Headers ?? Enumerable.Empty<KeyValuePair<string, string>>(), StringComparer.Ordinal)
        {
            [RecurringPublish.NameHeader] = definition.Name,
        };
}
