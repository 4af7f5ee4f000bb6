using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue.Repair;
using Wetware.Queue.Storage;

namespace Wetware.Queue;

/// <summary>
/// Finds and repairs the damaged payloads of one replica, record by record. Nothing here changes the replicated state. Must be used on the
/// thread that uses the <c>QueueMachine</c>. A method throws <see cref="IOException"/> if the disk fails in another way than by damage.
/// </summary>
/// <remarks>
/// Invariants: a repair changes neither the length nor the hash that the replicated state has for a payload. A replaced payload matches
/// both, and no longer uses its damaged place.
/// </remarks>
internal sealed class PayloadRepair
{
    private readonly QueueState _state;
    private readonly DamageSearch _search;

    internal PayloadRepair(QueueState state) => (_state, _search) = (state, new DamageSearch(state));

    /// <summary>The number of payloads that are known to be damaged.</summary>
    public int Count => _state.Payloads.Damaged.Count;

    /// <summary>
    /// Whether a file with evicted parts of the indexes of messages and keys is damaged. Loading the state from a snapshot rebuilds those
    /// files.
    /// </summary>
    public bool IsIndexDamaged => _state.Cold.IsDamaged;

    /// <summary>Whether a payload keeps a damaged or missing file in use. Then a new snapshot would fail, or refer to this file.</summary>
    public bool UsesDamagedFile => _state.Payloads.Damaged.Any(static record => record.Health != PayloadHealth.Lost);

    /// <summary>
    /// Whether a block of a packed queue (many small messages stored together) is damaged. The replica stops at a command that needs it.
    /// </summary>
    public bool LacksBlock => _state.Payloads.Damaged.Any(static record => record.IsBlock);

    /// <summary>A page of the list of known damaged payloads. Its order is stable while the list does not change.</summary>
    public IReadOnlyList<DamagedPayload> List(int skipped, int countMax) =>
        [.. _state.Payloads.Damaged.Skip(skipped).Take(countMax).ToArray().Select(Describe)];

    /// <summary>
    /// The first chunk of payloads on disk whose number is at least <c>from</c>; null if there is none. Chunks that are known to be damaged
    /// are skipped.
    /// </summary>
    public StoredChunk? FindStored(int from) => FindStored(from, isUnread: false);

    /// <summary>
    /// The first stored chunk with at least this number. With <c>isUnread</c>, only chunks from a snapshot that were not verified since it
    /// was loaded.
    /// </summary>
    internal StoredChunk? FindStored(int from, bool isUnread)
    {
        var chunks = _state.Payloads.Chunks.Items;
        foreach (var chunk in chunks[Math.Min(from, chunks.Length)..])
        {
            if (chunk is { IsStored: true, IsDamaged: false, Live: > 0 } && (chunk.IsUnread || !isUnread))
            {
                var (source, position) = _state.Payloads.SourceOf(chunk);
                return new StoredChunk(chunk, source, position);
            }
        }

        return null;
    }

    /// <summary>Lets the next <see cref="Search"/> look at a chunk that has failed its verification, unless it was freed since.</summary>
    /// <returns>Whether the chunk is still in use.</returns>
    public bool Report(StoredChunk stored)
    {
        ArgumentNullException.ThrowIfNull(stored);
        var chunk = stored.Number < _state.Payloads.Chunks.Items.Length ? _state.Payloads.Chunks[stored.Number] : null;
        if (chunk is not { IsStored: true } || !stored.IsAt(_state.Payloads.SourceOf(chunk)))
        {
            return false;
        }

        _state.Payloads.Suspect(chunk, isDamaged: stored.HasFailed);
        return true;
    }

    /// <summary>
    /// Lists the damaged payloads in suspect files, and moves the intact payloads out of those files. Takes a few milliseconds.
    /// </summary>
    /// <returns>Whether another call can find more.</returns>
    public bool Search() => _search.Step();

    /// <summary>
    /// Reads all stored payloads, and runs the search for damage to completion. The <c>QueueMachine</c> must apply no commands meanwhile.
    /// </summary>
    public void SearchAll()
    {
        var buffer = Array.Empty<byte>();
        for (var chunk = FindStored(0); chunk is not null; chunk = FindStored(chunk.Number + 1))
        {
            buffer = buffer.Length < chunk.Bytes ? new byte[chunk.Bytes] : buffer;
            if (!chunk.Verify(buffer))
            {
                Report(chunk);
            }
        }

        while (Search())
        {
            _state.CompactIndexes();
        }
    }

    /// <summary>Returns this replica's copy of a payload for another replica; null if it has no intact copy.</summary>
    /// <inheritdoc cref="DamagedPayload" path="/param"/>
    public byte[]? Read(int queue, ulong offset, ReadOnlySpan<byte> key) =>
        PayloadOwner.Find(_state, queue, offset, key) is { } owner && owner.Inspect(out var payload) == PayloadHealth.Sound
            ? payload.ToArray()
            : null;

    /// <summary>Replaces a damaged payload by a copy, if the copy matches the length and the hash in the replicated state.</summary>
    /// <returns>False if the copy does not match. True if it was stored, or the payload no longer exists.</returns>
    public bool TryReplace(DamagedPayload damaged, ReadOnlySpan<byte> copy)
    {
        if (Find(damaged) is not { } owner)
        {
            return true;
        }

        var isSound = owner.Matches(copy);
        if (isSound)
        {
            owner.Move(copy, isLost: false);
            var repaired = Find(damaged);
            Invariant.Check(repaired is not null && repaired.Matches(copy) && !repaired.Place.IsAt(owner.Place.Chunk, owner.Place.Start));
        }

        return isSound;
    }

    /// <summary>
    /// Moves the damaged bytes of a message or value to a record that is marked as lost, so that snapshots and backups do not need the
    /// damaged file. An intact copy can still replace the payload later. Nothing is moved in three cases: the file is missing, and so may
    /// come back; the payload is a block of a packed queue; or the cluster is at level 1, whose releases cannot load such records.
    /// </summary>
    /// <returns>Whether it was moved.</returns>
    public bool TryMarkLost(DamagedPayload damaged)
    {
        if (
            _state.Level < FeatureLevel.DamageTolerance
            || Find(damaged) is not { } owner
            || damaged.IsNeededByCommands
            || owner.Inspect(out var remains) != PayloadHealth.Damaged
        )
        {
            return false;
        }

        owner.Move(remains, isLost: true);
        return true;
    }

    /// <summary>
    /// Marks a message as lost because its bytes come from a damaged log entry. Only for use when no other replica has the state.
    /// </summary>
    /// <returns>False if the queue is packed, where a single message cannot be marked.</returns>
    internal bool TryCondemn(QueueId id, ulong offset)
    {
        if (_state.Queues.Find(id) is not { } queue)
        {
            return true;
        }

        if (queue.Backlog is null && PayloadOwner.Find(_state, queue.Number, offset, []) is { } owner)
        {
            var slot = queue.Index.Find(offset);
            var zeros = new byte[owner.Place.Length];
            owner.Move(zeros, isLost: false);
            PayloadOwner.InheritDamage(_state, slot, ~(uint)StateHash.Of(zeros));
        }

        return queue.Backlog is null;
    }

    /// <summary>
    /// Marks the value of an existing key as lost because it comes from a damaged log entry. Only for use when no other replica has the
    /// state.
    /// </summary>
    /// <returns>False for a reserved key, whose value the cluster needs, and at cluster level 1.</returns>
    internal bool TryCondemn(byte[] key)
    {
        if (_state.Level < FeatureLevel.DamageTolerance || key.AsSpan().StartsWith(QueueLimits.ReservedNames))
        {
            return false;
        }

        _state.Payloads.MarkLost(_state.Keys.Condemn(key));
        return true;
    }

    internal DamagedPayload Describe(DamagedRecord record) => PayloadOwner.Of(_state, record).Describe(record.Health);

    private PayloadOwner? Find(DamagedPayload damaged)
    {
        ArgumentNullException.ThrowIfNull(damaged);
        return PayloadOwner.Find(_state, damaged.Queue, damaged.Offset, damaged.Key.Span);
    }
}
