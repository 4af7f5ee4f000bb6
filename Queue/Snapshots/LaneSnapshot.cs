using Wetware.Protocol.Queues;
using Wetware.Queue.Frontier;

namespace Wetware.Queue.Snapshots;

/// <summary>
/// The fields of a snapshot that say whether a queue has dedupe keys, packing and lanes (rate-limited sub-queues), and that describe the
/// lanes.
/// </summary>
internal static class LaneSnapshot
{
    public const int LaneBytesMin = 44 + (8 * QueueLimits.LaneCounters);
    private const byte WithLanes = 2;
    private const byte Packed = 4;
    private const byte Compressed = 8;

    /// <summary>The <see cref="QueueHeader"/> has limits on leases.</summary>
    private const byte WithLeaseLimits = 16;

    public static void SaveKind(ref SnapshotWriter writer, in QueueOptions options)
    {
        var packed = (options.IsPacked ? Packed : 0) | (options.IsCompressed ? Compressed : 0);
        if (options.Lanes is not { } lanes)
        {
            writer.Byte((byte)(packed | (options.Dedupe ? 1 : 0) | (options.HasLeaseLimits ? WithLeaseLimits : 0)));
            return;
        }

        writer.Byte((byte)(packed | WithLanes));
        writer.UInt32(lanes.DelayMilliseconds);
        writer.UInt64(lanes.AcceptedMax);
    }

    public static QueueOptions LoadKind(SnapshotReader reader, out bool hasLeaseLimits)
    {
        var flags = reader.Byte();
        hasLeaseLimits = flags is WithLeaseLimits or (WithLeaseLimits | 1);
        var kind = hasLeaseLimits ? flags & 1 : flags & ~(Packed | Compressed);
        SnapshotReader.Require(kind <= WithLanes, "the snapshot's queue options are unknown");
        return new(Dedupe: kind > 0)
        {
            Lanes = kind == WithLanes ? new LaneOptions(reader.UInt32(), reader.UInt64()) : null,
            IsPacked = (flags & Packed) != 0,
            IsCompressed = (flags & Compressed) != 0,
        };
    }

    public static void Save(ref SnapshotWriter writer, LaneRecord[]? lanes)
    {
        if (lanes is null)
        {
            return;
        }

        writer.UInt32((uint)lanes.Length);
        foreach (var lane in lanes)
        {
            writer.UInt64(lane.Group);
            writer.Bytes(lane.Label);
            writer.UInt64(lane.Accepted);
            writer.UInt64(lane.RestsUntil);
            writer.UInt64(lane.LeaseSequence);
            writer.UInt32(lane.LeasesMax);
            writer.UInt32(lane.Delay);
            foreach (var count in lane.Counts)
            {
                writer.UInt64(count);
            }
        }
    }

    public static void Save(ref SnapshotWriter writer, LaneProgress progress)
    {
        writer.UInt64(progress.WokenAt);
        writer.UInt32((uint)progress.Woken);
        writer.UInt32((uint)progress.Releasing);
    }

    public static void LoadProgress(SnapshotReader reader, LaneSet? lanes, ulong clock)
    {
        var (wokenAt, woken, releasing) = (reader.UInt64(), reader.UInt32(), reader.UInt32());
        SnapshotReader.Require(
            wokenAt <= clock && (wokenAt == 0 ? woken == 0 : woken > 0) && Math.Max(woken, releasing) <= (lanes?.All.Count ?? 0),
            "the snapshot's lanes are in an impossible state"
        );
        lanes?.Progress = new(wokenAt, (int)woken, (int)releasing);
    }

    public static void Load(SnapshotReader reader, LaneSet? lanes)
    {
        for (var left = lanes is null ? 0 : reader.Count(QueueLimits.LanesMax + 1, LaneBytesMin); left > 0; left--)
        {
            var lane = new LaneRecord
            {
                Group = reader.UInt64(),
                Label = reader.Bytes(QueueLimits.LaneLabelBytesMax).ToArray(),
                Accepted = reader.UInt64(),
                RestsUntil = reader.UInt64(),
                LeaseSequence = reader.UInt64(),
                LeasesMax = reader.UInt32(),
                Delay = reader.UInt32(),
            };
            foreach (ref var count in lane.Counts)
            {
                count = reader.UInt64();
            }

            SnapshotReader.Require(lanes!.TryAdd(lane), "the snapshot contains a lane twice");
        }
    }
}
