using System.Globalization;

namespace Wetware.Linearizability.Reports;

/// <summary>What a recorder knows beyond the order of its events. A tick is the number of an event in that order.</summary>
/// <param name="Times">The time of each tick, in UTC.</param>
/// <param name="Marks">The user's notes, such as faults, each with the last tick before it.</param>
internal sealed record Recording(DateTime[] Times, (long Tick, DateTime Time, string Text)[] Marks)
{
    public static string Show(DateTime time) => time.ToString("yyyy-MM-dd HH:mm:ss.ffffff'Z'", CultureInfo.InvariantCulture);

    /// <summary>When a call began, and how long it took.</summary>
    public string TimeOf(Bar bar) =>
        bar.Returned is { } end
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"{Show(Times[bar.Invoked])}, {(Times[end] - Times[bar.Invoked]).TotalMilliseconds:0.###} ms"
            )
            : Show(Times[bar.Invoked]);
}
