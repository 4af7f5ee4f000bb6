using System.Collections.Concurrent;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Tells which queues have their options from a declaration or a hosted consumer. A producer that names no options takes such a queue as
/// it is. Safe for concurrent use.
/// </summary>
internal sealed class QueueOwners(QueueCommands commands)
{
    private readonly ConcurrentDictionary<string, QueueOptions> _local = new(StringComparer.Ordinal);

    /// <summary>The key that an owner writes before it creates the queue.</summary>
    public static string KeyOf(string queue) => $"declarations/queues/{queue}";

    /// <summary>Notes the options of a consumer in this process, so that they also hold if a producer here comes first.</summary>
    public void Add(string queue, QueueOptions options) => _local.TryAdd(queue, options);

    /// <summary>The options of its owner in this process; the defaults without one.</summary>
    public QueueOptions OptionsOf(string queue) => _local.GetValueOrDefault(queue);

    /// <summary>Returns false also if this client may not read the key.</summary>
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
