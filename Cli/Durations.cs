using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Wetware.Host.Settings;

namespace Wetware.Cli;

/// <summary>Options for times: a number of seconds, or a number with a unit, such as <c>90s</c>, <c>15m</c> or <c>7d</c>.</summary>
internal static class Durations
{
    /// <summary>An option whose default is zero.</summary>
    public static Option<TimeSpan> Option(string name, string description) =>
        new(name)
        {
            Description = $"{description} Seconds, or a number with ms, s, m, h or d.",
            HelpName = "time",
            CustomParser = result => Parse(name, result) ?? default,
        };

    /// <summary>An option for a limit. Zero stands for none, so a user who enters it would get the opposite.</summary>
    public static Option<TimeSpan> Limit(string name, string description)
    {
        var option = Option(name, description);
        option.CustomParser = result =>
        {
            var time = Parse(name, result);
            if (time < TimeSpan.FromMilliseconds(1))
            {
                result.AddError($"{name} must be at least 1ms, not '{result.Tokens[0].Value}'; leave it out for no limit.");
            }

            return time ?? default;
        };
        return option;
    }

    /// <summary>An option in seconds that can be absent.</summary>
    public static Option<double?> Seconds(string name, string description) =>
        new(name)
        {
            Description = description,
            HelpName = "time",
            CustomParser = result => Parse(name, result)?.TotalSeconds,
        };

    /// <summary>An option for a date, or for the time that has passed since it.</summary>
    public static Option<DateTimeOffset?> Moment(string name, string description) =>
        new(name)
        {
            Description = description,
            HelpName = "time",
            CustomParser = result =>
            {
                var text = result.Tokens[0].Value;
                if (!text.Contains(':', StringComparison.Ordinal) && SettingText.ParseDuration(text) is { Ticks: >= 0 } age)
                {
                    return DateTimeOffset.UtcNow - age;
                }

                if (DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var date))
                {
                    return date;
                }

                result.AddError($"{name} must be a date such as 2026-12-24T18:00Z, or an age such as 5m, not '{text}'.");
                return null;
            },
        };

    /// <summary>An option for a date with its year, so that a time of day or a duration is not taken for one.</summary>
    public static Option<DateTimeOffset?> Date(string name, string description) =>
        new(name)
        {
            Description = $"{description} A date such as 2026-12-24T18:00Z; without a zone, in that of this machine.",
            HelpName = "date",
            CustomParser = result =>
            {
                var text = result.Tokens[0].Value;
                if (
                    text is [_, _, _, _, '-', _, _, '-', _, _, ..]
                    && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var date)
                )
                {
                    return date;
                }

                result.AddError($"{name} must be a date such as 2026-12-24T18:00Z, not '{text}'.");
                return null;
            },
        };

    /// <returns>Null after an error.</returns>
    private static TimeSpan? Parse(string name, ArgumentResult result)
    {
        var text = result.Tokens[0].Value;
        if (SettingText.ParseDuration(text) is { } time && time >= TimeSpan.Zero)
        {
            return time;
        }

        result.AddError($"{name} must be a number of seconds, or a number with ms, s, m, h or d, such as 90s or 7d, not '{text}'.");
        return null;
    }
}
