using System.Text.RegularExpressions;

namespace Wetware.Host.Access;

/// <summary>
/// Tells which limits in a policy nodes at cluster level 2 (the second version of the replicated behaviour) can parse. Those nodes would
/// ignore a policy with any other spelling.
/// </summary>
internal static partial class LimitsBeforeSpellings
{
    /// <summary>Whether nodes at level 2 can parse a valid grant.</summary>
    public static bool CanRead(string grant) =>
        LimitsBeforeUnits.Read(grant) is not null || !LaterSpelling().IsMatch(grant.Split('=', 2)[1]);

    /// <summary>
    /// Matches the spellings that level 2 cannot parse. In the order of the alternatives: <c>1 000</c>, <c>10,00,000</c>, <c>1,024Mi</c>,
    /// <c>2 megabytes</c>, <c>1h, 2m</c> and <c>1h and 2m</c>.
    /// </summary>
    [GeneratedRegex(
        @"\d[\s'\u2019]\d|,\d\d,|^\D*\d+,\d{3}\s*[a-z]i|[aio]byte|,\s|and\s",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant,
        10_000
    )]
    private static partial Regex LaterSpelling();
}
