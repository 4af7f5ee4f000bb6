using Cronos;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Host.Services.Queues.Recurring;

/// <summary>
/// Computes the times of a recurring publish. Only the computed times are replicated, so it does no harm if nodes have different time-zone
/// data.
/// </summary>
internal sealed class Schedule
{
    /// <summary>An occurrence that is overdue by more than this counts as missed. A failover takes less time.</summary>
    private static readonly TimeSpan s_lateMax = TimeSpan.FromMinutes(1);

    /// <summary>
    /// If the clock is set back by more than this, it was wrong before, and the schedule restarts from the new time. Vixie cron has the
    /// same limit.
    /// </summary>
    private static readonly TimeSpan s_setBackMax = TimeSpan.FromHours(3);

    private readonly RecurringPublish _definition;
    private readonly CronExpression? _cron;

    /// <exception cref="WetwareException">The cron expression is invalid, or this host does not know the time zone.</exception>
    public Schedule(RecurringPublish definition)
    {
        _definition = definition;
        _cron = definition.Cron is { } text ? CronText.Parse(text) : null;
        (Zone, ZoneName) = TimeZones.Find(definition.TimeZone);
        if (_cron is null && !Zone.HasSameRules(TimeZoneInfo.Utc))
        {
            throw new WetwareException(FailureReason.Invalid, "an interval has no time zone; for a time of day, use a cron expression");
        }
    }

    public TimeZoneInfo Zone { get; }

    /// <summary>The name under which the zone is stored.</summary>
    public string ZoneName { get; }

    /// <summary>The first occurrence after a time, in UTC; null if there is none.</summary>
    public DateTimeOffset? After(DateTimeOffset time)
    {
        if (_cron is not null)
        {
            return _cron.GetNextOccurrence(time, Zone)?.ToUniversalTime();
        }

        var interval = (long)_definition.Interval!.Value.TotalMilliseconds;
        return DateTimeOffset.FromUnixTimeMilliseconds(((time.ToUnixTimeMilliseconds() / interval) + 1) * interval);
    }

    /// <summary>
    /// Returns the occurrences to publish now, and the cursor after them. If there is nothing to do, the cursor is unchanged.
    /// </summary>
    /// <param name="cursor">Every occurrence up to this time has been published or skipped.</param>
    /// <param name="now">The date of the cluster.</param>
    /// <param name="countMax">The most occurrences.</param>
    /// <returns>The due occurrences, the new cursor, and whether missed occurrences were skipped.</returns>
    public (List<DateTimeOffset> Due, DateTimeOffset Cursor, bool Skips) Plan(DateTimeOffset cursor, DateTimeOffset now, int countMax)
    {
        if (cursor - now > s_setBackMax)
        {
            return ([], now, false);
        }

        var from = cursor;
        var missedUpTo = now - s_lateMax;
        if (_definition.Missed != MissedRuns.All && After(cursor) <= missedUpTo)
        {
            var keepsLatest = _definition.Missed == MissedRuns.Latest && !(After(missedUpTo) <= now);
            from = keepsLatest ? BeforeLatest(cursor, missedUpTo) : missedUpTo;
        }

        var due = new List<DateTimeOffset>();
        var end = from;
        while (due.Count < countMax && After(end) is { } next && next <= now)
        {
            Invariant.Check(next > end);
            due.Add(next);
            end = next;
        }

        return (due, end, After(cursor) <= from);
    }

    /// <summary>
    /// Returns a time after which exactly one occurrence follows up to <c>end</c>: the latest one. It uses binary search, because an outage
    /// of a year can miss 31 million occurrences. Invariant: an occurrence up to the end follows the low time, and none follows the high
    /// one.
    /// </summary>
    private DateTimeOffset BeforeLatest(DateTimeOffset low, DateTimeOffset end)
    {
        for (var high = end; After(After(low)!.Value) <= end; )
        {
            var middle = low + ((high - low) / 2);
            if (After(middle) <= end)
            {
                low = middle;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }
}
