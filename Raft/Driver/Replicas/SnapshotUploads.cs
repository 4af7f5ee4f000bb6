using Wetware.Core;
using Wetware.Raft.Driver.Wire;
using Wetware.Raft.Log;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>
/// On the leader: serves the chunks of the snapshots that the core has offered. Each stays readable for its follower, even if a newer one
/// replaces it meanwhile.
/// </summary>
internal sealed class SnapshotUploads(
    RawNode node,
    ReplicaFolder folder,
    MachineSnapshots snapshots,
    Peers peers,
    IReplicaHost host,
    int chunkBytes
) : IDisposable
{
    private readonly Dictionary<NodeId, Upload> _uploads = [];

    /// <summary>Opens the snapshot of a message. Returns false if it cannot be read, so that the message must not be sent.</summary>
    public bool TryOffer(in Message offer)
    {
        End(offer.To);
        try
        {
            _uploads.Add(offer.To, new(folder.Disk.Snapshots.Open(folder.Log.Id, offer.Snapshot!)));
            return true;
        }
        catch (Exception failure) when (failure is IOException or LogFormatException)
        {
            Fail(offer.To, offer.Snapshot!.Metadata.Index, failure);
            return false;
        }
    }

    /// <summary>Answers a request for a chunk.</summary>
    public void Serve(NodeId follower, ref FieldReader fields)
    {
        var (index, checksum, offset) = (new LogIndex(fields.Bounded()), fields.Number(), (long)fields.Bounded());
        fields.RequireEnd();
        if (!_uploads.TryGetValue(follower, out var upload))
        {
            return;
        }

        var reader = upload.Reader;
        if (reader.Metadata.Index != index || reader.Reference.Checksum != checksum || offset > reader.Reference.Bytes)
        {
            return;
        }

        upload.SilentTicks = 0;
        var frame = peers.Begin(FrameKind.Chunk, follower).Number(index.Value).Number(checksum).Number((ulong)offset);
        try
        {
            reader.Read(offset, frame.Reserve((int)Math.Min(chunkBytes, reader.Reference.Bytes - offset)));
            peers.Send(follower);
        }
        catch (Exception failure) when (failure is IOException or LogFormatException)
        {
            Fail(follower, index, failure);
        }
    }

    public void Tick()
    {
        foreach (var (follower, upload) in _uploads)
        {
            if (!node.TryProgress(follower, out var progress) || !progress.NeedsSnapshot)
            {
                End(follower);
            }
            else if (++upload.SilentTicks >= DriverLimits.ElectionTicks)
            {
                // The core offers its latest snapshot again. If that is the same one, the follower continues where it is.
                End(follower);
                node.ReportSnapshot(follower, hasFailed: true);
            }
        }

        snapshots.Needed = FindNeeded();
    }

    public void Dispose()
    {
        foreach (var follower in _uploads.Keys)
        {
            End(follower);
        }
    }

    /// <summary>The first entry of the log that a running follower needs, now or after its snapshot.</summary>
    private LogIndex? FindNeeded()
    {
        LogIndex? first = null;
        foreach (var (id, _) in peers.Roster.Seats)
        {
            if (!peers.IsUp(id) || !node.TryProgress(id, out var progress))
            {
                continue;
            }

            var next = _uploads.TryGetValue(id, out var upload) ? upload.Reader.Metadata.Index.Next : progress.Match.Next;
            if (next >= folder.Log.FirstIndex && (first is null || next < first))
            {
                first = next;
            }
        }

        return first;
    }

    private void Fail(NodeId follower, LogIndex index, Exception failure)
    {
        End(follower);
        node.ReportSnapshot(follower, hasFailed: true);
        if (folder.Log.LatestSnapshot!.Metadata.Index == index)
        {
            snapshots.IsOutdated = true;
            host.Warn(new StorageException($"the snapshot at {index} cannot be read, so a new one is taken: {failure.Message}", failure));
        }
    }

    private void End(NodeId follower)
    {
        if (_uploads.Remove(follower, out var upload))
        {
            upload.Reader.Dispose();
        }
    }

    private sealed class Upload(SnapshotReader reader)
    {
        public SnapshotReader Reader { get; } = reader;

        public int SilentTicks { get; set; }
    }
}
