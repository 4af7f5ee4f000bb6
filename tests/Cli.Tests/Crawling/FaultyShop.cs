using System.IO.Compression;
using System.Text;
using Microsoft.AspNetCore.Http;
using static Wetware.Cli.Tests.Crawling.ScriptedSite;

namespace Wetware.Cli.Tests.Crawling;

/// <summary>A shop whose products are in a chain of lists and in a sitemap, and whose pages can fail temporarily in several ways.</summary>
internal sealed class FaultyShop
{
    public const int Products = 40;
    private const int Lists = 9;
    private const int ProductsOfList = 4;
    private int _requests;

    public enum Fault
    {
        Status,
        Challenge,
        NotReady,
        NoBody,
        Wall,
        WallWithHeading,
        WallInJson,
        RedirectToWall,
        RedirectToOtherHost,
        RedirectLoop,
        CutConnection,
        CutGzip,
        CutBeforeContent,
    }

    public static IReadOnlyList<string> Paths { get; } =
    [
        "/sitemap.xml",
        .. Enumerable.Range(0, Lists).Select(static i => $"/list/{i}"),
        .. Enumerable.Range(0, Products).Select(static i => $"/p/{i}"),
    ];

    /// <summary>The faults by path, each with the status that it uses if it needs one.</summary>
    public IReadOnlyDictionary<string, (Fault Kind, int Status)> Faults { get; set; } = new Dictionary<string, (Fault, int)>();

    /// <summary>Whether the products link to the first list, as those of a real shop do.</summary>
    public bool HasNavigation { get; init; }

    public object? Answer(string path, HttpContext context)
    {
        var (body, type) = (BodyOf(path, context), path == "/sitemap.xml" ? "application/xml" : "text/html");
        if (body is null || !Faults.TryGetValue(path, out var fault))
        {
            return body is null ? null : Results.Text(body, type);
        }

        var bytes = Encoding.UTF8.GetBytes(body);
        switch (fault.Kind)
        {
            case Fault.Status:
                return Results.StatusCode(fault.Status);
            case Fault.Challenge:
                context.Response.Headers["cf-mitigated"] = "challenge";
                return "<h1>Checking</h1><p class=price>0";
            case Fault.NotReady:
                return Results.Text("<h1>Soon</h1><p class=price>0", "text/html", statusCode: 202);
            case Fault.NoBody:
                return "";
            case Fault.Wall:
                return "<title>One moment</title><script src=/check.js></script>";
            case Fault.WallWithHeading:
                return $"<h1>Access denied</h1>Reference {Interlocked.Increment(ref _requests)}";
            case Fault.WallInJson:
                return Results.Text("""{"error":"slow down"}""", "application/json");
            case Fault.RedirectToWall:
                return Results.Redirect("/wait");
            case Fault.RedirectToOtherHost:
                return Results.Redirect("http://127.0.0.1:1/queue", preserveMethod: true);
            case Fault.RedirectLoop:
                return Results.Redirect(path);
            case Fault.CutConnection:
                context.Response.ContentLength = bytes.Length;
                return Results.Stream(stream => stream.WriteAsync(bytes, 0, bytes.Length / 2), type);
            case Fault.CutGzip:
                context.Response.Headers.ContentEncoding = "gzip";
                return Results.Bytes(Gzip(bytes)[..^20], type);
            default:
                return Results.Text(body[..body.IndexOf('<', 1)], type);
        }
    }

    private string? BodyOf(string path, HttpContext context) =>
        path.Split('/') switch
        {
            [_, "wait"] => "<p>Please wait",
            [_, "sitemap.xml"] => "<urlset>"
                + string.Concat(
                    Enumerable
                        .Range(0, Products)
                        .Skip(Lists * ProductsOfList)
                        .Select(i => $"<url><loc>http://{context.Request.Host}/p/{i}</loc></url>")
                )
                + "</urlset>",
            [_, "list", [var digit]] when digit - '0' is var list => "<body>"
                + Links(Enumerable.Range(list * ProductsOfList, ProductsOfList).Select(static i => $"/p/{i}"))
                + Links($"/list/{Math.Min(list + 1, Lists - 1)}"),
            [_, "p", var number] => $"<body><h1>Item {number}</h1><p class=price>{number}.50</p>" + (HasNavigation ? Links("/list/0") : ""),
            _ => null,
        };

    private static byte[] Gzip(byte[] bytes)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.NoCompression))
        {
            gzip.Write(bytes);
        }

        return packed.ToArray();
    }
}
