using System.Text;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues;

/// <summary>
/// Names the key in group 1 that says in which other Raft group a queue is. The directory of queues writes it for a new queue, and a split
/// for a queue that it has moved. <see cref="QueueIdCodec"/> encodes its value.
/// </summary>
internal static class DirectoryKey
{
    public static byte[] Of(string queue) => [.. QueueLimits.HomeKeys, .. Encoding.UTF8.GetBytes(queue)];
}
