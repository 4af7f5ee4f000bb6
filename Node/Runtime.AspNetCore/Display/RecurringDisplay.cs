using Wetware.Client;
using Wetware.Core.Text;

namespace Wetware.AspNetCore.Display;

/// <summary>Recurring publishes as the command line and the dashboard show them.</summary>
internal static class RecurringDisplay
{
    public static string Schedule(RecurringPublish definition) =>
        definition.Interval is { } interval ? $"every {DurationText.Format(interval)}" : $"{definition.Cron} ({definition.TimeZone})";

    public static string State(RecurringStatus status) =>
        status.IsPaused ? "paused"
        : status.Problem is null ? "active"
        : "blocked";
}
