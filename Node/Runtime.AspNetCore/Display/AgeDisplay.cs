using System.Globalization;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Display;

/// <summary>Ages and other rough times, as the dashboard and <c>ww</c> show them.</summary>
internal static class AgeDisplay
{
    /// <summary>How long ago the oldest message was published.</summary>
    public static string Oldest(in QueueStats stats)
    {
        var now = (ulong)DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        return stats.Oldest == 0 ? "-" : $"{Time(now > stats.Oldest ? now - stats.Oldest : 0)}";
    }

    /// <summary>A duration in the largest unit of which it has at least two, such as "90 min" or "3 h".</summary>
    public static string Time(ulong milliseconds)
    {
        var time = TimeSpan.FromMilliseconds(milliseconds);
        var (count, unit) =
            time.TotalDays >= 2 ? (time.TotalDays, "d")
            : time.TotalHours >= 2 ? (time.TotalHours, "h")
            : time.TotalMinutes >= 2 ? (time.TotalMinutes, "min")
            : (time.TotalSeconds, "s");
        return string.Create(CultureInfo.InvariantCulture, $"{count:0.#} {unit}");
    }
}
