using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>Verifies and rewrites the metadata of an open log, which is otherwise read only when the log is opened.</summary>
internal sealed class LogMetadata(
    IFileSystem files,
    LogOptions options,
    SegmentSizes sizes,
    StateFile state,
    LogRoom room,
    DiskHealth health
)
{
    private IdentityFile Identity => new(options.Identity, options.SegmentBytes, options.SectorBytes) { Format = sizes.Format };

    /// <inheritdoc cref="WriteAheadLog.RaiseFormat"/>
    public void RaiseFormat(int format)
    {
        if (format > sizes.Format)
        {
            using var file = files.Open(FileNames.Identity);
            (Identity with { Format = format }).Rewrite(file, isRepair: false);
            sizes.Format = format;
        }
    }

    /// <summary>
    /// Lists the identity file, the slots of the state file (each group's saved term, vote and first index) and the latest hard state
    /// records. Slots and records that are being written are left out. Must be enumerated on the log's thread.
    /// </summary>
    /// <param name="groups">All groups.</param>
    /// <param name="durable">The number of the last batch (one write to the log) that is on disk.</param>
    public IEnumerable<StoredMetadata> Locate(IEnumerable<GroupLog> groups, ulong durable)
    {
        yield return new($"the file {FileNames.Identity}", health, IsIdentityIntact, TryRewriteIdentity);
        foreach (var (pair, twin) in room.IsReclaiming ? [] : state.Written.Keys)
        {
            yield return new(
                $"a slot in the file {FileNames.State}",
                health,
                () => state.IsIntact(pair, twin),
                () => TryRewriteSlot(pair, twin)
            );
        }

        foreach (var group in groups)
        {
            if (group.HardStateRecord is ({ } segment, var offset, var batch) && batch > group.SlotBatch && batch <= durable)
            {
                yield return new($"the vote of group {group.Id}", health, () => IsIntact(segment, offset), () => TryRewriteVote(group));
            }
        }
    }

    private static bool IsIntact(Segment segment, int offset)
    {
        Span<byte> record = stackalloc byte[RecordHeader.Bytes];
        return RecordHeader.IsIntact(record[..segment.File.ReadAt(record, offset)], segment.Salt);
    }

    private static bool TryRewriteVote(GroupLog group)
    {
        // A newer vote may have been in a lost write. Writing the known vote again would wrongly clear IsHardStateUnknown.
        if (group.IsHardStateUnknown)
        {
            return false;
        }

        group.SetHardState(group.HardState);
        return true;
    }

    private bool IsIdentityIntact()
    {
        using var file = files.Open(FileNames.Identity);
        return Identity.IsIn(file);
    }

    private bool TryRewriteIdentity()
    {
        // The folder may have been replaced since it was opened. The identity of another log must not be overwritten.
        health.RequireLinked(FileNames.State, state.File);
        health.RequireLinked(FileNames.Identity, file: null);
        using var file = files.Open(FileNames.Identity);
        Identity.Rewrite(file, isRepair: true);
        return true;
    }

    private bool TryRewriteSlot(int pair, int twin)
    {
        if (room.IsReclaiming)
        {
            return false;
        }

        state.Write(pair, twin, state.Written[(pair, twin)]);
        state.Sync();
        return true;
    }
}
