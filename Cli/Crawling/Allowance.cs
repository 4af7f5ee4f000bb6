using System.Globalization;
using Wetware.Core;

namespace Wetware.Cli.Crawling;

/// <summary>How many missing or faulty results of a crawl the user accepts, as a count or as a percentage of the total.</summary>
internal readonly record struct Allowance(decimal Amount, bool IsPercent)
{
    /// <summary>
    /// Parses a count or a percentage. A fraction without a percent sign is refused, because 0.5 could mean half, or half a percent.
    /// </summary>
    /// <exception cref="WetwareOptionsException">The text is neither a count nor a percentage.</exception>
    public static Allowance Parse(string option, string text)
    {
        var isPercent = text.TrimEnd().EndsWith('%');
        var number = (isPercent ? text.TrimEnd()[..^1] : text).Trim();
        return
            decimal.TryParse(
                number,
                isPercent ? NumberStyles.AllowDecimalPoint : NumberStyles.None,
                CultureInfo.InvariantCulture,
                out var amount
            ) && (!isPercent || amount <= 100)
            ? new(amount, isPercent)
            : throw new WetwareOptionsException($"{option} must be a count such as 3, or a share such as 2.5%, not '{text}'");
    }

    public bool Covers(ulong part, ulong whole) => IsPercent ? 100m * part <= Amount * whole : part <= Amount;
}
