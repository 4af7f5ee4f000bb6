using System.Globalization;
using System.Text.RegularExpressions;

namespace Wetware.Core;

/// <summary>
/// Encodes a failure with its reason and limit as text, to pass it to another process: <c>NotFound: there is no crawl 5</c> or
/// <c>TooLarge(PayloadBytesMax=262144): a message's payload is ...</c>. It is also readable for people.
/// </summary>
internal static partial class FailureText
{
    /// <summary>Writes a failure.</summary>
    public static string Write(FailureReason reason, ExceededLimit? limit, string message) =>
        limit is { } some
            ? string.Create(CultureInfo.InvariantCulture, $"{reason}({some.Name}={some.Value}): {message}")
            : $"{reason}: {message}";

    /// <summary>
    /// Parses a failure. Returns false if the text does not start with a reason, as with an error from another implementation.
    /// </summary>
    public static bool TryRead(string text, out FailureReason reason, out ExceededLimit? limit, out string message)
    {
        (reason, limit, message) = (FailureReason.Failed, null, text);
        var match = Pattern().Match(text);
        if (!match.Success || !Enum.TryParse(match.Groups["reason"].ValueSpan, out reason))
        {
            return false;
        }

        if (match.Groups["value"] is { Success: true } value)
        {
            if (!long.TryParse(value.ValueSpan, CultureInfo.InvariantCulture, out var most))
            {
                reason = FailureReason.Failed;
                return false;
            }

            limit = new ExceededLimit(match.Groups["name"].Value, most);
        }

        message = text[match.Length..];
        return true;
    }

    [GeneratedRegex(
        @"^(?<reason>[A-Z][A-Za-z]{2,20})(\((?<name>[A-Za-z0-9._-]{1,64})=(?<value>[0-9]{1,19})\))?: ",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1_000
    )]
    private static partial Regex Pattern();
}
