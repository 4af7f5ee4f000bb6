using System.Globalization;
using Wetware.Core;
using Wetware.Core.Text;
using Wetware.Host.Sessions;

namespace Wetware.AspNetCore.Api.Contracts;

/// <summary>Reads the values of parameters and fields as the command line does.</summary>
internal static class Values
{
    public static TimeSpan Duration(string text) =>
        DurationText.Parse(text) is { Ticks: >= 0 } time ? time : throw new ValueException("a duration of 0 or more, such as 90s", text);

    /// <summary>Parses a date. A date without a time zone is taken as UTC, so that it means the same on all nodes.</summary>
    public static DateTimeOffset Date(string text) => DateText.Parse(text, DateTimeStyles.AssumeUniversal);

    /// <summary>
    /// Validates an optional time limit. An explicit zero is rejected: the cluster reads zero as "no limit", the opposite of what the user
    /// means.
    /// </summary>
    public static TimeSpan Limit(TimeSpan? time, string name) =>
        time < TimeSpan.FromMilliseconds(1) ? throw Invalid($"'{name}' must be at least 1ms; leave it out for no limit") : time ?? default;

    /// <summary>Validates an optional numeric limit. An explicit zero is rejected, because the cluster reads zero as "no limit".</summary>
    public static ulong Limit(ulong? count, string name) =>
        count == 0 ? throw Invalid($"'{name}' must be at least 1; leave it out for no limit") : count ?? 0;

    public static string Name(string text, string name) => text.Length > 0 ? text : throw Invalid($"'{name}' must not be empty");

    /// <summary>
    /// Validates a key name, and rejects reserved names. The session that serves the request can access the reserved keys of idempotency
    /// records, but the HTTP client must not.
    /// </summary>
    public static string Key(string text)
    {
        GrantText.RequireFree(text, "key");
        return Name(text, "key");
    }

    public static WetwareException Invalid(string why) => new(FailureReason.Invalid, why);
}
