using System.Collections.Concurrent;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Tracks which queues have an owner: a declaration or a hosted consumer that sets their options. A producer that names no options opens
/// such a queue with the queue's existing options. Safe for concurrent use.
/// </summary>
internal sealed class QueueOwners(QueueCommands commands)
{
    private readonly ConcurrentDictionary<string, QueueOptions> _local = new(StringComparer.Ordinal);

    /// <summary>The key that an owner writes before it creates the queue.</summary>
    public static string KeyOf(string queue) => $"declarations/queues/{queue}";

    /// <summary>
    /// Notes the options of a consumer in this process, so that they also apply if a producer in this process creates the queue first.
    /// </summary>
    public void Add(string queue, QueueOptions options) => _local.TryAdd(queue, options);

    /// <summary>Returns the options that the queue's owner in this process has set; the defaults if there is no such owner.</summary>
    public QueueOptions OptionsOf(string queue) => _local.GetValueOrDefault(queue);

    /// <summary>
    /// Whether a queue has an owner, in this process or by its key in the cluster. Returns false if this client may not read that key.
    /// </summary>
    /// <exception cref="WetwareException">No quorum answered.</exception>
    public async Task<bool> HasOwnerAsync(string queue, CancellationToken stop)
    {
        try
        {
            return _local.ContainsKey(queue)
                || await new KeyClient(commands).GetAsync(KeyOf(queue), stop).ConfigureAwait(false) is not null;
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Denied)
        {
            return false;
        }
    }
}
