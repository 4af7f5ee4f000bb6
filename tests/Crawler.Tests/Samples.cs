using System.Text;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Tests;

/// <summary>Reads pages without a server. They are at http://site.example/dir/page.</summary>
internal static class Samples
{
    public static CanonicalUrl Url(string text) => CanonicalUrl.TryParse(text, out var url) ? url : throw new FormatException(text);

    public static PageLinks Read(string body, string head = "Content-Type: text/html; charset=utf-8", FetchSettings? settings = null) =>
        Read(Encoding.UTF8.GetBytes(body), head, settings);

    public static PageLinks Read(byte[] body, string head, FetchSettings? settings = null)
    {
        var headers = new ResponseHeaders([.. head.Split('\n').Select(line => line.Split(": ", 2)).Select(line => (line[0], line[^1]))]);
        var visit = new Visit
        {
            FinalUrl = Url("http://site.example/dir/page"),
            Status = 200,
            Body = body,
            Headers = headers,
            ContentType = headers.Joined("Content-Type"),
        };
        return PageReader.Read(visit, settings ?? FetchSettings.Default);
    }

    /// <summary>The links, relative to the page's folder if they are in it.</summary>
    public static string Listed(this PageLinks page) =>
        string.Join(' ', page.Links).Replace("http://site.example/dir/", "", StringComparison.Ordinal);
}
