using System.Buffers;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue.Keys;

namespace Wetware.Queue.Snapshots;

/// <summary>
/// Writes the keys of a snapshot in their order. From cluster level 8 on, an empty name stands for the keys of the next part (a separate
/// file), and is followed by their count and the part's length in 4 bytes each. A part has a checksum, and then the keys.
/// </summary>
/// <remarks>
/// Only clean leaves of the key tree get a part: those that have not changed since the previous snapshot. If a leaf changes before snapshot
/// 1 and never again, snapshot 1 has its keys in its own file, snapshot 2 writes them to a part, and snapshot 3 refers to that. So keys
/// that change all the time cause no files that would be outdated at once.
/// </remarks>
/// <param name="state">The state.</param>
/// <param name="chunks">
/// For each chunk of payloads, its id in the snapshot; 0 if the snapshot does not include the chunk as a whole.
/// </param>
/// <param name="output">Receives the parts; null if the snapshot can have none.</param>
internal sealed class KeyWriter(FrozenState state, uint[] chunks, IPartWriter? output)
{
    /// <summary>Leaves get no file of their own if they fill less than 1/N of a full part, where N is this value.</summary>
    private const int SparsePart = 8;

    /// <summary>The parts of this snapshot, by their first leaves.</summary>
    private readonly Dictionary<int, KeyPart> _shared = [];
    private readonly ArrayBufferWriter<byte> _encoded = new();

    /// <summary>Bytes of the parts.</summary>
    public long PartBytes { get; private set; }

    /// <summary>The leaves that no part covers. Only their large values may need to be copied into the snapshot.</summary>
    public IEnumerable<int> UnsharedLeaves => Sections.Where(leaf => !_shared.ContainsKey(leaf));

    /// <summary>The first leaf of each part, and the leaves outside of parts, in their order.</summary>
    private IEnumerable<int> Sections
    {
        get
        {
            for (var at = 0; at < Numbers.Length; at += _shared.GetValueOrDefault(Numbers[at])?.Leaves.Length ?? 1)
            {
                yield return Numbers[at];
            }
        }
    }

    private int[] Numbers => state.Leaves.Numbers;

    private KeyParts Parts => state.KeyParts;

    /// <summary>Appends the parts of a large state: those that are still current, and new ones for the clean leaves between them.</summary>
    public void WriteParts()
    {
        if (output is null || state.Level < FeatureLevel.SharedSnapshotParts)
        {
            return;
        }

        var current = KeepCurrent();
        for (var at = 0; Parts.IsLarge && at < Numbers.Length; )
        {
            if (current.Remove(Numbers[at], out var part))
            {
                if (output.TryRefer(part.File))
                {
                    Share(part);
                    at += part.Leaves.Length;
                    continue;
                }

                Parts.Drop(other => ReferenceEquals(other, part));
            }

            var (end, bytes) = (at, 0);
            while (end < Numbers.Length && bytes < Parts.FullBytes && IsCandidate(Numbers[end]) && !current.ContainsKey(Numbers[end]))
            {
                bytes += state.Leaves[Numbers[end++]].Used;
            }

            at += Math.Max(1, IsWorthAFile(bytes) ? WritePart(Numbers.AsSpan(at..end), output) : end - at);
        }
    }

    public void Write(ref SnapshotWriter writer)
    {
        writer.UInt64(state.Revision);
        writer.UInt32((uint)state.KeyCount);
        foreach (var leaf in Sections)
        {
            if (_shared.TryGetValue(leaf, out var part))
            {
                writer.Bytes([]);
                writer.UInt32((uint)part.Count);
                writer.UInt32((uint)part.File.Length);
            }
            else
            {
                Encode(ref writer, state.Leaves.Read(leaf, state.Cold));
            }
        }
    }

    /// <summary>Called when the whole snapshot is written. The state then keeps the new parts.</summary>
    public void End()
    {
        if (output is not null)
        {
            Parts.CleanVersion = state.Leaves.Version;
        }
    }

    /// <summary>Drops the parts that are outdated or damaged, and returns the others by their first leaves.</summary>
    private Dictionary<int, KeyPart> KeepCurrent()
    {
        var stored = Parts.All.ToDictionary(static part => part.Leaves[0]);
        var current = new Dictionary<int, KeyPart>();
        for (var at = 0; Parts.IsLarge && stored.Count > 0 && at < Numbers.Length; at++)
        {
            if (
                stored.TryGetValue(Numbers[at], out var part)
                // The part's leaves must still be adjacent. A leaf split can insert a new leaf between two of them without changing either.
                && Numbers.AsSpan(at).StartsWith(part.Leaves)
                && Array.TrueForAll(part.Leaves, leaf => state.Leaves[leaf].Version <= part.Version)
                && (state.Payloads.IsLarge || !part.HasLargeValues)
                && !part.File.IsDamaged
            )
            {
                current.Add(Numbers[at], part);
            }
        }

        Parts.Drop(part => !current.ContainsKey(part.Leaves[0]));
        return current;
    }

    /// <summary>Whether a leaf may get a part, as far as that can be told without reading it.</summary>
    private bool IsCandidate(int leaf) =>
        state.Leaves[leaf].Version <= Parts.CleanVersion && !state.Leaves[leaf].First.AsSpan().StartsWith(QueueLimits.ReservedNames);

    private bool IsWorthAFile(int bytes) => bytes > 0 && bytes >= Parts.FullBytes / SparsePart;

    /// <summary>
    /// Writes the leading leaves as a part, and stops at the first leaf that cannot be in a part. Writes nothing if they are too small to
    /// be worth a file.
    /// </summary>
    /// <returns>The number of those leading leaves, whether or not they were written.</returns>
    private int WritePart(ReadOnlySpan<int> leaves, IPartWriter target)
    {
        _encoded.ResetWrittenCount();
        var writer = new SnapshotWriter(_encoded);
        writer.Unchecked(stackalloc byte[sizeof(uint)]);
        var (taken, count, bytes, hasLargeValues) = (0, 0, 0, false);
        for (; taken < leaves.Length; taken++)
        {
            var page = state.Leaves.Read(leaves[taken], state.Cold);
            if (!CanBeInPart(page, ref hasLargeValues))
            {
                break;
            }

            Encode(ref writer, page);
            count += page.Count;
            bytes += state.Leaves[leaves[taken]].Used;
        }

        if (IsWorthAFile(bytes))
        {
            var file = target.WritePart(SnapshotParts.Seal(_encoded));
            var part = new KeyPart(file, count, [.. leaves[..taken]], state.Leaves.Version, hasLargeValues);
            Parts.Add(part);
            Share(part);
        }

        return taken;
    }

    /// <summary>
    /// Reserved keys, which nodes use internally, stay in the snapshot's own file. So does a key whose value is copied into that file,
    /// because its place there differs in each snapshot.
    /// </summary>
    private bool CanBeInPart(LeafPage page, ref bool hasLargeValues)
    {
        foreach (var entry in page)
        {
            var place = RecordLocation.Of(entry.Record.Large, chunks);
            if (entry.Key.StartsWith(QueueLimits.ReservedNames) || place is { Chunk: 0, Length: > 0 })
            {
                return false;
            }

            hasLargeValues |= place.Length > 0;
        }

        return true;
    }

    private void Share(KeyPart part)
    {
        _shared.Add(part.Leaves[0], part);
        PartBytes += part.File.Length;
    }

    private void Encode(ref SnapshotWriter writer, LeafPage page)
    {
        foreach (var entry in page)
        {
            ref readonly var record = ref entry.Record;
            writer.Bytes(entry.Key);
            writer.Bytes(entry.Small);
            writer.UInt64(record.Revision);
            writer.UInt64(record.Expires);
            writer.UInt32(record.Account);
            writer.UInt32((uint)record.Large.Length);
            if (RecordLocation.Of(record.Large, chunks) is { Length: > 0 } place)
            {
                writer.UInt32(place.Chunk);
                writer.UInt32(place.Start);
                writer.UInt64(record.ValueHash);
            }
        }
    }
}
