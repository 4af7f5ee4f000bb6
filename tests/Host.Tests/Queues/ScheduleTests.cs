using System.Globalization;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Services.Queues.Recurring;

namespace Wetware.Host.Tests.Queues;

/// <summary>The times of recurring publishes.</summary>
public sealed class ScheduleTests
{
    [Theory]
    [InlineData("61 * * * *", 1, "minute")]
    [InlineData("0  25 * * *", 4, "hour")]
    [InlineData("0 1,2,x * * *", 7, "'x'")]
    [InlineData("0 1,,2 * * *", 5, "hour")]
    [InlineData("*/0 * * * *", 1, "minute")]
    [InlineData("60 * * * * *", 1, "second")]
    [InlineData("0 0 32 * *", 5, "day of the month")]
    [InlineData("0 0 * JANUARY *", 7, "month")]
    [InlineData("0 0 * * 8", 9, "day of the week")]
    [InlineData("H * * * *", 1, "minute")]
    [InlineData("0 0 30 2 *", 5, "no such day")]
    [InlineData("0 0 * *", 8, "not 4")]
    [InlineData("0 0 0 * * ? 2030", 13, "not 7")]
    [InlineData(" ", 2, "not 0")]
    [InlineData(" @often", 2, "@daily")]
    [InlineData("@daily 3", 8, "macro")]
    public void A_bad_expression_is_refused_with_its_position(string cron, int position, string part)
    {
        var failure = Assert.Throws<WetwareException>(() => Of(cron));
        Assert.Equal(FailureReason.Invalid, failure.Reason);
        Assert.Contains($"at position {position}:", failure.Message, StringComparison.Ordinal);
        Assert.Contains(part, failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0 0 * * SUN", "UTC")]
    [InlineData(" 0\t0  * *\u00a0sun\n", "utc")]
    [InlineData("0 0 0 ? * 7", "Etc/UTC")]
    [InlineData("@WEEKLY", "UTC")]
    [InlineData("0 9 * * 0", "asia/tokyo")]
    [InlineData("0 9 * * 0", "Tokyo Standard Time")]
    [InlineData("0 1 * * 0", "w. europe standard time")]
    public void Other_spellings_mean_the_same(string cron, string zone) =>
        Assert.Equal(At("2027-01-03T00:00Z"), Of(cron, zone).After(At("2027-01-01T00:00Z")));

    [Theory]
    [InlineData("europe/zurich", "W. Europe Standard Time", "Europe/Zurich")]
    [InlineData("us/eastern", "US/Eastern", "US/Eastern")]
    [InlineData("Asia/Calcutta", "India Standard Time", "Asia/Calcutta")]
    [InlineData("India Standard Time", "Asia/Kolkata", "Asia/Kolkata")]
    public void A_zone_that_the_system_knows_by_its_other_name_is_stored_under_the_IANA_name(string name, string known, string stored)
    {
        var zone = TimeZoneInfo.CreateCustomTimeZone(known, TimeSpan.FromHours(1), known, known);
        Assert.Equal((zone, stored), TimeZones.Find(name, id => id == known ? zone : null));
    }

    [Theory]
    [InlineData("Europe/Atlantis")]
    [InlineData("Europe")]
    [InlineData("localtime")]
    [InlineData("../zoneinfo/UTC")]
    [InlineData("")]
    public void An_unknown_zone_is_refused(string zone) =>
        Assert.Contains("no time zone", Assert.Throws<WetwareException>(() => Of("@daily", zone)).Message, StringComparison.Ordinal);

    /// <summary>Berlin goes forward on March 28 and back on October 31, both at 01:00 UTC.</summary>
    [Theory]
    [InlineData("30 2 * * *", "2027-03-27T00:00Z", "27 01:30,28 01:00,29 00:30")]
    [InlineData("30 2 * * *", "2027-10-30T00:00Z", "30 00:30,31 00:30,01 01:30")]
    [InlineData("*/30 * * * *", "2027-03-28T00:00Z", "28 00:30,28 01:00,28 01:30")]
    [InlineData("*/30 * * * *", "2027-10-31T00:00Z", "31 00:30,31 01:00,31 01:30,31 02:00")]
    public void Daylight_saving_time_loses_and_repeats_nothing(string cron, string from, string expected)
    {
        var schedule = Of(cron, "Europe/Berlin");
        var published = new List<string>();
        var cursor = At(from);
        for (var now = cursor; published.Count < expected.Split(',').Length; now += TimeSpan.FromSeconds(50))
        {
            (var due, cursor, _) = schedule.Plan(cursor, now, 32);
            published.AddRange(due.Select(static time => time.ToString("dd HH:mm", CultureInfo.InvariantCulture)));
        }

        Assert.Equal(expected, string.Join(',', published));
    }

    [Theory]
    [InlineData(MissedRuns.All, "03:30", "01:00,02:00,03:00")]
    [InlineData(MissedRuns.Latest, "03:30", "03:00")]
    [InlineData(MissedRuns.Latest, "03:00:30", "03:00")]
    [InlineData(MissedRuns.Skip, "03:30", "")]
    [InlineData(MissedRuns.Skip, "03:00:30", "03:00")]
    [InlineData(MissedRuns.Skip, "00:59", "")]
    public void The_rule_decides_about_missed_runs(MissedRuns missed, string now, string expected)
    {
        var hourly = new RecurringPublish
        {
            Name = "n",
            Queue = "q",
            Missed = missed,
        };
        foreach (
            var schedule in new Schedule[] { new(hourly with { Cron = "@hourly" }), new(hourly with { Interval = TimeSpan.FromHours(1) }) }
        )
        {
            var (due, cursor, _) = schedule.Plan(At("2027-01-01T00:10Z"), At($"2027-01-01T{now}Z"), 32);
            Assert.Equal(expected, string.Join(',', due.Select(static time => time.ToString("HH:mm", CultureInfo.InvariantCulture))));
            Assert.True(schedule.After(cursor) > At($"2027-01-01T{now}Z"));
        }
    }

    /// <summary>Outages end at any moment around the changes of the clocks, also those of half an hour and at midnight.</summary>
    [Theory]
    [InlineData("Europe/Berlin")]
    [InlineData("Australia/Lord_Howe")]
    [InlineData("America/Santiago")]
    public void After_an_outage_the_latest_is_the_last_of_all(string zone)
    {
        foreach (var cron in (string[])["30 2 * * *", "0 0 * * *", "45 1,23 * * *", "*/20 * * * *", "15 1-3 * * *"])
        {
            var schedule = Of(cron, zone);
            var start = At("2027-01-01T00:00Z");
            var days = Enumerable.Range(0, 365).Select(day => start.AddDays(day));
            foreach (var day in days.Where(day => schedule.Zone.GetUtcOffset(day) != schedule.Zone.GetUtcOffset(day.AddDays(1))))
            {
                var all = Of(cron, zone, MissedRuns.All).Plan(day.AddDays(-2), day.AddDays(2), int.MaxValue).Due;
                for (var now = day.AddSeconds(100); now < day.AddDays(2); now += TimeSpan.FromMinutes(7))
                {
                    var (due, cursor, _) = schedule.Plan(day.AddDays(-2), now, 32);
                    Assert.Equal([all.FindLast(time => time <= now)], due);
                    Assert.Empty(schedule.Plan(cursor, now, 32).Due);
                }
            }
        }
    }

    [Theory]
    [InlineData(2, "2027-01-02T01:00Z")]
    [InlineData(24, "2027-01-01T01:00Z")]
    public void Only_a_large_step_back_of_the_clock_repeats_times(int hours, string next)
    {
        var schedule = Of("@hourly");
        var cursor = At("2027-01-02T00:00Z");
        Assert.Equal(At(next), schedule.After(schedule.Plan(cursor, cursor.AddHours(-hours), 32).Cursor));
    }

    private static Schedule Of(string cron, string zone = "UTC", MissedRuns missed = default) =>
        new(
            new()
            {
                Name = "n",
                Queue = "q",
                Cron = cron,
                TimeZone = zone,
                Missed = missed,
            }
        );

    private static DateTimeOffset At(string time) => DateTimeOffset.Parse(time, CultureInfo.InvariantCulture);
}
