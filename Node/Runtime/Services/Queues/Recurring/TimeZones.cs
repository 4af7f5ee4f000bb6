using TimeZoneConverter;
using Wetware.Core;

namespace Wetware.Host.Services.Queues.Recurring;

/// <summary>
/// Finds time zones by their IANA or Windows names, on every system. .NET translates between the two only with ICU, which a process with
/// invariant globalization lacks.
/// </summary>
internal static class TimeZones
{
    /// <summary>Returns the rules of a zone, and the name to store for it.</summary>
    /// <exception cref="WetwareException">This host does not know the zone.</exception>
    public static (TimeZoneInfo Rules, string Name) Find(string name) => Find(name, OfSystem);

    /// <summary>Like <see cref="Find(string)"/>, with a function that returns the zones of the system.</summary>
    /// <remarks>
    /// A translated zone is stored under its IANA name. Say a node on Windows stored Europe/Zurich as W. Europe Standard Time. A node on
    /// Linux would then follow the rules of Berlin.
    /// </remarks>
    public static (TimeZoneInfo Rules, string Name) Find(string name, Func<string, TimeZoneInfo?> system)
    {
        if (name.Equals("UTC", StringComparison.OrdinalIgnoreCase))
        {
            return (TimeZoneInfo.Utc, TimeZoneInfo.Utc.Id);
        }

        // Linux has a zone file named localtime, but it differs from host to host.
        if (!name.Equals("localtime", StringComparison.OrdinalIgnoreCase) && system(name) is { } zone)
        {
            return (zone, zone.Id);
        }

        return Translate(name, system)
            ?? throw new WetwareException(
                FailureReason.Invalid,
                $"the node knows no time zone '{name}'; use a name such as Europe/Berlin, and install tzdata on all nodes"
            );
    }

    private static (TimeZoneInfo, string)? Translate(string name, Func<string, TimeZoneInfo?> system)
    {
        if (TZConvert.TryWindowsToIana(name, out var iana) && system(iana) is { } ofIana)
        {
            return (ofIana, iana);
        }

        // Names of zone files are case-sensitive, and the system's list lacks aliases such as US/Eastern.
        var spelled = TZConvert.KnownIanaTimeZoneNames.FirstOrDefault(one => one.Equals(name, StringComparison.OrdinalIgnoreCase));
        if (spelled is not null && system(spelled) is { } ofSpelled)
        {
            return (ofSpelled, spelled);
        }

        if (TZConvert.TryIanaToWindows(name, out var windows) && system(windows) is { } ofWindows)
        {
            return (ofWindows, spelled ?? name);
        }

        return null;
    }

    private static TimeZoneInfo? OfSystem(string name) =>
        TimeZoneInfo.TryFindSystemTimeZoneById(name, out var zone)
            ? zone
            : TimeZoneInfo
                .GetSystemTimeZones(skipSorting: true)
                .FirstOrDefault(one => one.Id.Equals(name, StringComparison.OrdinalIgnoreCase));
}
