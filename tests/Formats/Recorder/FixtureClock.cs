using System.Reflection;
using Wetware.Host;
using Wetware.Protocol.Health;

namespace Wetware.Formats;

/// <summary>A system clock that is ahead, so that the state has a gap and an offset. The options for it are internal.</summary>
internal sealed class FixtureClock : TimeProvider
{
    public TimeSpan Ahead { get; set; }

    /// <summary>Options with which a node leaves the stored gap and offset as they are.</summary>
    public static WetwareOptions Ignore(WetwareOptions options) => With(options, "KeepsDates", false);

    public WetwareOptions Use(WetwareOptions options) => With(options, "Clock", this);

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Ahead;

    /// <summary>Sets the clock, and waits until a node has exactly these conditions of its clock.</summary>
    public async Task SetAsync(double hoursAhead, WetwareNode node, ConditionKind[] kinds, CancellationToken limit)
    {
        Ahead = TimeSpan.FromHours(hoursAhead);
        while (
            !node
                .Conditions.Select(static one => one.Kind)
                .Where(static kind => kind is ConditionKind.ClockGap or ConditionKind.ClockAhead)
                .SequenceEqual(kinds)
        )
        {
            await Task.Delay(20, limit);
        }
    }

    private static WetwareOptions With(WetwareOptions options, string name, object value)
    {
        var copy = options with { };
        typeof(WetwareOptions).GetProperty(name, BindingFlags.Instance | BindingFlags.NonPublic)!.SetValue(copy, value);
        return copy;
    }
}
