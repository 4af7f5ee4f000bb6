using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Wetware.Protocol.Crawls;

/// <summary>
/// The version of a page that an earlier crawl saw. Its text form is what a start URL carries in its Validators property, for a conditional
/// request.
/// </summary>
/// <param name="ETag">The ETag header, or empty.</param>
/// <param name="LastModified">The Last-Modified header, or empty.</param>
/// <param name="FetchedAt">When the body was last fetched, in Unix milliseconds.</param>
internal sealed record PageVersion(string ETag, string LastModified, ulong FetchedAt)
{
    /// <summary>Returns null if the text is malformed, or is about another URL, such as another step of a redirect.</summary>
    public static PageVersion? Parse(string text, string url) =>
        text.Split('\n') is [var mark, var time, var tag, var date]
        && mark == MarkOf(url)
        && ulong.TryParse(time, CultureInfo.InvariantCulture, out var at)
        && at <= (ulong)DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
        && !(tag + date).Any(char.IsControl)
            ? new PageVersion(tag, date, at)
            : null;

    public string Format(string url) =>
        ETag.Length + LastModified.Length == 0
            ? ""
            : string.Create(CultureInfo.InvariantCulture, $"{MarkOf(url)}\n{FetchedAt}\n{ETag}\n{LastModified}");

    private static string MarkOf(string url) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(url)), 0, 8);
}
