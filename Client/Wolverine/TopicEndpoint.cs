using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wolverine.Configuration;
using Wolverine.Runtime;
using Wolverine.Transports;

namespace Wetware.Wolverine;

/// <summary>
/// A topic, stored as a key that lists the subscribed queues, one on each line. A publish is one transaction that expects the cached
/// revision of that key. So it reaches exactly the queues that have subscribed by then, without a read.
/// </summary>
internal sealed class TopicEndpoint(WetwareTransport transport, string name)
    : WetwareEndpoint(transport, Kind, name, EndpointRole.Application)
{
    public const string Kind = "topic";

    private readonly string _key = "wolverine/topics/" + name;
    private volatile Subscribers? _cached;

    public override ValueTask<IListener> BuildListenerAsync(IWolverineRuntime runtime, IReceiver receiver) =>
        throw new WetwareOptionsException($"a topic has no listener: call ListenToWetwareQueue(QUEUE).SubscribeTo(\"{Name}\")");

    /// <remarks>
    /// It writes the topic's key even if the queue is already listed there. Suppose that a publisher has found the queue deleted and is
    /// about to remove it from the list, and this process has just created it again. The key's new revision makes the publisher's
    /// conditional write fail, so the subscription stays.
    /// </remarks>
    public async Task SubscribeAsync(string queue, CancellationToken stop)
    {
        for (var isListed = false; !isListed; )
        {
            var (names, revision) = await ReadAsync(stop).ConfigureAwait(false);
            isListed = await TryWriteAsync(names.Union([queue], StringComparer.Ordinal), revision, stop).ConfigureAwait(false);
        }
    }

    public override async ValueTask PublishAsync(OutgoingMessage message)
    {
        while (true)
        {
            var subscribers = _cached ??= await FindSubscribersAsync().ConfigureAwait(false);
            var transaction = Transport.Session.Queues.Transaction().Expect(_key, subscribers.Revision);
            foreach (var queue in subscribers.Queues)
            {
                message.AddTo(transaction, queue);
            }

            try
            {
                await transaction.CommitAsync().ConfigureAwait(false);
                return;
            }
            catch (WetwareException stale) when (stale.Reason is FailureReason.Conflict or FailureReason.NotFound)
            {
                // The publish had no effect. Retry only if the subscribers have changed, because otherwise it would fail again.
                var current = _cached = await FindSubscribersAsync().ConfigureAwait(false);
                if (current.IsSameAs(subscribers))
                {
                    throw;
                }
            }
        }
    }

    public override Task ResolveAsync() => ReadAsync(CancellationToken.None);

    /// <summary>Opens the subscribed queues, and ends the subscriptions of those that were deleted.</summary>
    private async Task<Subscribers> FindSubscribersAsync()
    {
        while (true)
        {
            var (names, revision) = await ReadAsync(CancellationToken.None).ConfigureAwait(false);
            var found = await Task.WhenAll(names.Select(one => Transport.Queue(one).FindAsync(default))).ConfigureAwait(false);
            string[] deleted = [.. names.Where((_, i) => found[i] is null)];
            if (names.Length == 0)
            {
                Transport.Logger.NoSubscribers(Name);
            }

            if (deleted.Length == 0)
            {
                return new(revision, found!);
            }

            if (await TryWriteAsync(names.Except(deleted, StringComparer.Ordinal), revision, default).ConfigureAwait(false))
            {
                Array.ForEach(deleted, queue => Transport.Logger.Unsubscribed(queue, Name));
            }
        }
    }

    private async Task<(string[] Names, ulong Revision)> ReadAsync(CancellationToken stop)
    {
        var entry = await Transport.Session.Keys.GetAsync(_key, stop).ConfigureAwait(false);
        var lines = Encoding.UTF8.GetString(entry is null ? [] : entry.Value.Span).Split('\r', '\n');
        return ([.. lines.Where(static line => !string.IsNullOrWhiteSpace(line)).Distinct(StringComparer.Ordinal)], entry?.Revision ?? 0);
    }

    private async Task<bool> TryWriteAsync(IEnumerable<string> names, ulong revision, CancellationToken stop)
    {
        try
        {
            var value = Encoding.UTF8.GetBytes(string.Join('\n', names));
            await Transport.Session.Keys.PutAsync(_key, value, new() { ExpectedRevision = revision }, stop).ConfigureAwait(false);
            return true;
        }
        catch (WetwareException changed) when (changed.Reason == FailureReason.Conflict)
        {
            return false;
        }
    }

    private sealed record Subscribers(ulong Revision, PartitionedQueue[] Queues)
    {
        /// <summary>
        /// Whether the revision and the queues are the same. Ids are compared, because a queue that is created again has the same name but
        /// another id.
        /// </summary>
        public bool IsSameAs(Subscribers other) =>
            Revision == other.Revision
            && Queues
                .Select(static queue => queue.Partitions[0].Id)
                .SequenceEqual(other.Queues.Select(static queue => queue.Partitions[0].Id));
    }
}
