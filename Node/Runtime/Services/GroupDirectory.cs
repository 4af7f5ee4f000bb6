using System.Collections.Immutable;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services;

/// <summary>
/// The placement directory: the planned members (place) of each Raft group, stored as keys in the first group (group 1), and this node's
/// cache of them. Safe for concurrent use.
/// </summary>
/// <param name="keys">The keys, read linearizably.</param>
/// <param name="localKeys">The same keys, read from this node's possibly stale replica.</param>
internal sealed class GroupDirectory(ReservedKeys keys, ReservedKeys localKeys) : IGroupPlaces
{
    /// <summary>The namespace of the reserved keys.</summary>
    public const string Service = "groups";

    /// <summary>The start of the keys of places. The number of the group follows.</summary>
    public const string Prefix = "places/";

    /// <summary>
    /// The maximum number of places that one command changes, so that the command stays within the limit on operations per transaction.
    /// </summary>
    private const int ChangesMax = 1_024;

    private readonly Lock _gate = new();
    private ulong _revision;

    /// <summary>The key that every change writes, so that nodes need to watch only one.</summary>
    public static ReadOnlySpan<byte> Version => "ww/groups/version"u8;

    /// <summary>The places after the latest read, without the first group.</summary>
    public IReadOnlyDictionary<GroupId, GroupPlace> Places { get; private set; } = new Dictionary<GroupId, GroupPlace>();

    public static byte[] KeyOf(GroupId group) => System.Text.Encoding.UTF8.GetBytes($"ww/{Service}/{Prefix}{group}");

    /// <summary>Reads the places.</summary>
    /// <exception cref="WetwareException">The read is linearizable, and the first group has no quorum.</exception>
    public async Task<List<GroupPlace>> ReadAsync(bool isLinear = true)
    {
        var from = isLinear ? keys : localKeys;
        if ((await from.GetAsync("version").ConfigureAwait(false))?.Revision is { } revision && revision > Volatile.Read(ref _revision))
        {
            Take(revision, await from.ListAsync(Prefix).ConfigureAwait(false));
        }

        return [.. Places.Values];
    }

    /// <summary>
    /// Stores places, in transactions of at most <c>ChangesMax</c> places. Each transaction also includes the operations in <c>more</c>.
    /// </summary>
    /// <returns>
    /// False if a place has changed since it was read, or if a group would be added while a backup is taking its consistent view of all
    /// groups.
    /// </returns>
    public async Task<bool> WriteAsync(IEnumerable<GroupPlace> places, QueueOperation[] more, CancellationToken stop)
    {
        foreach (var part in places.Chunk(ChangesMax))
        {
            List<QueueOperation> operations = [QueueOperation.Put(Version.ToArray(), default), .. more];
            foreach (var place in part)
            {
                var key = KeyOf(place.Id);
                operations.AddRange(QueueOperation.Expect(key, place.Revision), QueueOperation.Put(key, place.Encode()));
            }

            if (part.Any(static place => place.Revision == 0))
            {
                operations.Add(QueueOperation.Expect(Outbox.Hold, 0));
            }

            if (!await keys.CommitAsync(operations, stop).ConfigureAwait(false))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Why a node that has left the first group must not stop yet; null if it can.</summary>
    public string? WhyNeeded(NodeId node) =>
        Places.Values.Count(place => place.IsAt(node)) is > 0 and var count
            ? $"member {node} has left, but {count} groups still count on it; if it runs, do not stop it while 'ww group ls' shows it"
            : null;

    private void Take(ulong revision, List<KeyEntry> entries)
    {
        Invariant.Check(revision > 0);
        lock (_gate)
        {
            var places = Places.ToImmutableSortedDictionary().ToBuilder();
            foreach (var entry in entries)
            {
                if (
                    GroupPlace.Decode(entry.Value.Span) is { } place
                    && entry.Revision > (places.GetValueOrDefault(place.Id)?.Revision ?? 0)
                )
                {
                    places[place.Id] = place with { Revision = entry.Revision };
                }
            }

            Places = places.ToImmutable();
            Volatile.Write(ref _revision, Math.Max(_revision, revision));
        }
    }
}
