using Wetware.Client;

namespace Wetware.AspNetCore.Api.Writes;

/// <summary>Keeps the messages of a request in one partition, unless they name theirs. A repeat must reach the one with its record.</summary>
internal sealed class Partitioner(string? idempotencyKey)
{
    private (PartitionedQueue Queue, MessageQueue Partition) _last;

    public MessageQueue Choose(PartitionedQueue queue, in PublishOptions options)
    {
        if (_last.Queue != queue)
        {
            _last = (queue, queue.Choose(new() { IdempotencyKey = idempotencyKey }));
        }

        return options is { Key: null, Group: null } ? _last.Partition : queue.Choose(options);
    }
}
