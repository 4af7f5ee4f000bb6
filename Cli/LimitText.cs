using System.Globalization;
using System.Text.RegularExpressions;
using Wetware.Core.Text;

namespace Wetware.Cli;

/// <summary>
/// Puts exceeded limits into words. The library names the constant, which helps a programmer and not a user of ww. The text can come from a
/// node of any release, inside another message, so it is rewritten here.
/// </summary>
internal static partial class LimitText
{
    /// <summary>"a key is 1025, more than KeyNameBytesMax = 1024" becomes "the key has 1,025 bytes; the limit is 1,024".</summary>
    public static string Plain(string message) =>
        message.Contains("Max = ", StringComparison.Ordinal) ? Named().Replace(Exceeded().Replace(message, Exceeded), Named) : message;

    private static string Exceeded(Match match)
    {
        var (name, start) = (match.Groups["name"].Value, match.Groups["a"].Success ? "the " : "");
        var verb = name.Contains("Bytes", StringComparison.Ordinal) ? "has" : "is";
        var limit = verb == "has" ? Amount(match, "limit", "") : Amount(match, "limit", name);
        return $"{start}{match.Groups["what"].Value} {verb} {Amount(match, "actual", name)}; the limit is {limit}";
    }

    private static string Named(Match match) => $"the limit of {Amount(match, "limit", match.Groups["name"].Value)}";

    private static string Amount(Match match, string group, string name)
    {
        var number = decimal.Parse(match.Groups[group].ValueSpan, CultureInfo.InvariantCulture);
        return name.Contains("Milliseconds", StringComparison.Ordinal) && number < (decimal)TimeSpan.MaxValue.TotalMilliseconds
            ? DurationText.Format(TimeSpan.FromMilliseconds((long)number))
            : number.ToString("N0", CultureInfo.InvariantCulture) + (name.Contains("Bytes", StringComparison.Ordinal) ? " bytes" : "");
    }

    [GeneratedRegex(
        @"(?<=^|: )(?<a>a )?(?<what>[^:]{1,100}) is (?<actual>[0-9]{1,20}), more than (?<name>[A-Z][A-Za-z]*Max) = (?<limit>[0-9]{1,20})",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1_000
    )]
    private static partial Regex Exceeded();

    [GeneratedRegex(
        @"\b(?<name>[A-Z][A-Za-z]{1,60}Max) = (?<limit>[0-9]{1,20})",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1_000
    )]
    private static partial Regex Named();
}
