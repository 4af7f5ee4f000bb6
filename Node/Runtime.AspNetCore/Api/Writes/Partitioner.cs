using Wetware.Client;

namespace Wetware.AspNetCore.Api.Writes;

/// <summary>
/// Sends all messages of a request to one partition, except those whose own key or message group selects another. The request's idempotency
/// key determines the common partition, so a retry reaches the partition that has the first attempt's record.
/// </summary>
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
