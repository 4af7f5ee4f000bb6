using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Wetware.Core.Text;

namespace Wetware.Cli;

/// <summary>
/// Options for times: a number of seconds, or any other format that <see cref="DurationText"/> and <see cref="DateText"/> read.
/// </summary>
internal static class Durations
{
    /// <summary>An option whose default is zero.</summary>
    public static Option<TimeSpan> Option(string name, string description) =>
        new(name)
        {
            Description = $"{description} Such as 90s or 1h30m.",
            HelpName = "time",
            CustomParser = result => Parse(name, result) ?? default,
        };

    /// <summary>
    /// An option for a time limit, which must be at least 1 ms. Internally, zero means no limit, the opposite of what a user who enters 0
    /// expects.
    /// </summary>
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

    /// <summary>An option for a point in time, given as a date or as a duration before now, such as 5m.</summary>
    public static Option<DateTimeOffset?> Moment(string name, string description) =>
        new(name)
        {
            Description = description,
            HelpName = "time",
            CustomParser = result =>
                SharedOptions.Read(name, result, static text =>
                    DateText.ParseMoment(text, DateTimeOffset.UtcNow, DateTimeStyles.AssumeLocal)
                ),
        };

    /// <summary>An option for a date with its year, so that a time of day or a duration is not taken for one.</summary>
    public static Option<DateTimeOffset?> Date(string name, string description) =>
        new(name)
        {
            Description = $"{description} A date such as 2026-12-24T18:00Z; without a zone, in that of this machine.",
            HelpName = "date",
            CustomParser = result => SharedOptions.Read(name, result, static text => DateText.Parse(text, DateTimeStyles.AssumeLocal)),
        };

    /// <returns>The duration; null if the text is invalid, in which case an error has been added to the result.</returns>
    private static TimeSpan? Parse(string name, ArgumentResult result) =>
        SharedOptions.Read(name, result, static text =>
            DurationText.Parse(text) is { Ticks: >= 0 } time ? time : throw new ValueException("a duration of 0 or more, such as 90s", text)
        );
}
