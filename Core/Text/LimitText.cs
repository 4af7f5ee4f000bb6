using System.Globalization;

namespace Wetware.Core.Text;

/// <summary>
/// Formats limits for people. The unit is taken from the limit's name, such as PayloadBytesMax, and the name itself is not shown.
/// </summary>
internal static class LimitText
{
    /// <summary>Returns text such as "the key has 1,025 bytes; the limit is 1,024".</summary>
    /// <param name="what">What exceeds the limit, such as "a key".</param>
    /// <param name="actual">Its amount, in the unit of the limit.</param>
    /// <param name="limit">The limit.</param>
    public static string Exceeded(string what, long actual, ExceededLimit limit)
    {
        what = what is ['a', ' ', .. var noun] ? "the " + noun : what;
        return IsIn(limit, "Bytes")
            ? $"{what} has {Amount(limit with { Value = actual })}; the limit is {Number(limit.Value)}"
            : $"{what} is {Amount(limit with { Value = actual })}; the limit is {Amount(limit)}";
    }

    /// <summary>Returns text such as "the limit on table elements is 1,000", for a limit whose name is TableElementsMax.</summary>
    public static string Named(string name, long value)
    {
        var words = string.Concat(
            name[..^"Max".Length].Select(static one => char.IsUpper(one) ? $" {char.ToLowerInvariant(one)}" : $"{one}")
        );
        return $"the limit on{words} is {Number(value)}";
    }

    /// <summary>The value with its unit: "4,096 bytes", "1d" or "7".</summary>
    public static string Amount(ExceededLimit limit) =>
        IsIn(limit, "Bytes") ? Number(limit.Value) + (limit.Value == 1 ? " byte" : " bytes")
        : IsIn(limit, "Milliseconds") && Math.Abs((double)limit.Value) < TimeSpan.MaxValue.TotalMilliseconds
            ? DurationText.Format(TimeSpan.FromMilliseconds(limit.Value))
        : Number(limit.Value);

    private static bool IsIn(ExceededLimit limit, string unit) => limit.Name?.Contains(unit, StringComparison.Ordinal) == true;

    private static string Number(long value) => value.ToString("N0", CultureInfo.InvariantCulture);
}
