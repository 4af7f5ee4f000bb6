using System.Globalization;
using System.Text.RegularExpressions;

namespace Wetware.Testing.Deterministic.Runs;

/// <summary>Everything that decides a run of a scenario.</summary>
/// <param name="Seed">Decides the generated items, which are the calls and the faults.</param>
/// <param name="Variant">
/// Together with the seed, decides everything else, such as the thread schedule. Removing an item changes the schedule, so shrinking tries
/// several variants.
/// </param>
/// <param name="Kept">The ids of the generated items that the run uses; null for all.</param>
internal sealed partial record RunPlan(ulong Seed, int Variant = 0, string[]? Kept = null)
{
    /// <exception cref="FormatException">The text is not from <see cref="ToString"/>.</exception>
    public static RunPlan Parse(string text)
    {
        var parts = text.Trim().Split('/');
        if (!Form().IsMatch(text.Trim()) || !ulong.TryParse(parts[0], CultureInfo.InvariantCulture, out var seed))
        {
            throw new FormatException($"'{text}' is no run to replay; copy it from the last line of a report");
        }

        return parts.Length == 1
            ? new(seed)
            : new(seed, int.Parse(parts[1], CultureInfo.InvariantCulture), parts[2].Split(',', StringSplitOptions.RemoveEmptyEntries));
    }

    public override string ToString() => Kept is null ? $"{Seed}" : $"{Seed}/{Variant}/{string.Join(',', Kept)}";

    [GeneratedRegex(
        @"^[0-9]+(/[0-9]{1,9}/([0-9]{1,9}(\.[0-9]{1,9})+(,|$))*)?$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex Form();
}
