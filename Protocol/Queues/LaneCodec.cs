using Wetware.Capnp;

namespace Wetware.Protocol.Queues;

/// <summary>Encodes the rate limits of lanes (sub-queues, such as one for each host of a crawl), and decodes reports about lanes.</summary>
internal static class LaneCodec
{
    public static void Write(Generated.Pace.Builder wire, LaneRateLimit pace)
    {
        (wire.Lane, wire.LeasesMax) = (pace.Lane, pace.LeasesMax);
        (wire.Delay, wire.Rest) = (pace.DelayMilliseconds, pace.RestMilliseconds);
        (wire.Pauses, wire.Resumes) = (pace.IsPaused == true, pace.IsPaused == false);
        if (pace.Counts is { } counts)
        {
            Write(wire.InitCounts(counts.Length), counts);
        }
    }

    public static void Write(ScalarListBuilder<ulong> wire, ReadOnlySpan<ulong> counts)
    {
        for (var i = 0; i < counts.Length; i++)
        {
            wire[i] = counts[i];
        }
    }

    public static LaneReport Read(Generated.Lanes.Reader wire)
    {
        var list = wire.Largest;
        var lanes = new LaneInfo[Math.Min(list.Count, QueueLimits.LaneAnswerCountMax)];
        for (var i = 0; i < lanes.Length; i++)
        {
            var lane = list[i];
            lanes[i] = new(lane.Label.ToArray(), lane.Accepted, lane.Open, lane.Leased, lane.Delay, lane.RestsUntil, Read(lane.Counts));
        }

        return new LaneReport(wire.Count, wire.Accepted, Read(wire.Counts), lanes, wire.IsKnown, wire.HasIdle);
    }

    private static ulong[] Read(ScalarListReader<ulong> wire)
    {
        var counts = new ulong[QueueLimits.LaneCounters];
        for (var i = 0; i < Math.Min(wire.Count, counts.Length); i++)
        {
            counts[i] = wire[i];
        }

        return counts;
    }
}
