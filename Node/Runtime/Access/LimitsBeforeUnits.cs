using System.Globalization;
using Wetware.Host.Sessions;

namespace Wetware.Host.Access;

/// <summary>
/// Parses the limits in a policy as nodes at cluster level 1 (the first version of the replicated behaviour) do. Those nodes know fewer
/// units, so they would ignore a policy with 10GB. They also skip commas, so a stored policy can contain 1,024MiB.
/// </summary>
internal static class LimitsBeforeUnits
{
    private static readonly string[] s_times = ["", "ms", "s", "m", "h", "d"];
    private static readonly string[] s_sizes = ["", "KiB", "MiB", "GiB", "TiB"];

    /// <summary>
    /// Rewrites a grant in a canonical spelling, so that every release gives it the value that level 1 does. Returns null if level 1 cannot
    /// parse it.
    /// </summary>
    public static string? Read(string grant)
    {
        var isLimit =
            grant.StartsWith(GrantText.QueueQuota, StringComparison.Ordinal)
            || grant.StartsWith(Client.ServiceNames.Processes + ".", StringComparison.Ordinal);
        if (!isLimit || grant.Split('=', 2) is not [var name, var value])
        {
            return grant;
        }

        var isTime = name.EndsWith(ProgramLimits.Time, StringComparison.Ordinal);
        if (isTime && value.Contains(':', StringComparison.Ordinal))
        {
            return TimeSpan.TryParse(value, CultureInfo.InvariantCulture, out var time) ? $"{name}={time:c}" : null;
        }

        var unit = string.Concat(value.Reverse().TakeWhile(char.IsAsciiLetter).Reverse());
        var place = Array.FindIndex(isTime ? s_times : s_sizes, known => known.Equals(unit, StringComparison.OrdinalIgnoreCase));
        return
            place >= 0
            && decimal.TryParse(value[..^unit.Length], CultureInfo.InvariantCulture, out var number)
            && (isTime || decimal.IsInteger(number % 1 * (1L << (10 * place))))
            ? string.Create(CultureInfo.InvariantCulture, $"{name}={number:0.############################}{unit}")
            : null;
    }
}
