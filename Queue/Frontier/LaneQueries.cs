using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Frontier;

/// <summary>Answers queries for the lanes of a queue, which are its sub-queues with their own rate limits.</summary>
internal static class LaneQueries
{
    public static void Fill(Wire.Lanes.Builder wire, LaneSet lanes, uint countMax)
    {
        wire.HasIdle = lanes.HasIdle;
        wire.Count = (uint)lanes.All.Count;
        LaneCodec.Write(wire.InitCounts(QueueLimits.LaneCounters), lanes.Counts);
        var largest = Largest(lanes.All, (int)Math.Min(countMax, QueueLimits.LaneAnswerCountMax));
        var list = wire.InitLargest(largest.Count);
        while (largest.TryDequeue(out var lane, out _))
        {
            var entry = list[largest.Count];
            entry.SetLabel(lane.Record.Label);
            (entry.Accepted, entry.Open, entry.Leased) = (lane.Record.Accepted, lane.Open, lane.Leased);
            (entry.Delay, entry.RestsUntil) = (lane.Record.Delay, lane.Record.RestsUntil);
            LaneCodec.Write(entry.InitCounts(QueueLimits.LaneCounters), lane.Record.Counts);
        }
    }

    private static PriorityQueue<Lane, (uint, ulong, int)> Largest(List<Lane> lanes, int count)
    {
        var largest = new PriorityQueue<Lane, (uint, ulong, int)>();
        for (var i = 0; count > 0 && i < lanes.Count; i++)
        {
            var size = (lanes[i].Open, lanes[i].Record.Accepted, -i);
            if (largest.Count < count)
            {
                largest.Enqueue(lanes[i], size);
            }
            else
            {
                largest.EnqueueDequeue(lanes[i], size);
            }
        }

        return largest;
    }
}
