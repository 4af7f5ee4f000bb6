using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.Export;

/// <summary>A site is archived, changes, and is archived again, with the real command.</summary>
[Long]
public sealed class ArchiveTests
{
    private readonly byte[] _large = RandomNumberGenerator.GetBytes(5 << 20);
    private volatile int _edition = 1;

    [Fact]
    public async Task An_archive_has_every_response_and_a_recrawl_only_the_changed_ones()
    {
        var builder = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        await using var site = builder.Build();
        site.Run(ServeAsync);
        await site.StartAsync();
        using var folder = new Folder();
        using var node = new WwNode("only", folder.FullPath);
        await node.StartAsync();
        var (root, output) = (site.Urls.First(), Path.Combine(folder.FullPath, "out"));

        await RunAsync("crawl", root, "--archive", "--detach");
        await RunAsync("results", "1", "--format", "warc", "--output", output, "--follow");
        var first = Read(Path.Combine(output, "crawl-1-00000.warc.gz"));
        Assert.Equal("warcinfo", first[0]["WARC-Type"]);
        Assert.All(["response", "request", "metadata"], type => Assert.Equal("/ /gone /large /moved /news /target", Paths(first, type)));
        var large = Assert.Single(first, record => record[""].Length > 1 << 20)[""].Split("\r\n\r\n", 2)[1];
        Assert.True(_large.AsSpan().SequenceEqual(Encoding.Latin1.GetBytes(large)));
        var table = await RunAsync(
            "results",
            "1",
            "--format",
            "csv",
            "--status",
            "2xx",
            "--prefix",
            "/n",
            "--host",
            "127.1",
            "--since",
            "1h"
        );
        Assert.Contains(",\"'=1,\"\"2\"\"\",", Assert.Single(table.OutputLines.Skip(1)), StringComparison.Ordinal);

        _edition = 2;
        await RunAsync("crawl", root, "--archive", "--recrawl", "1");
        await RunAsync("results", "2", "--format", "warc", "--output", output);
        var second = Read(Path.Combine(output, "crawl-2-00000.warc.gz"));
        Assert.Equal(("/ /large /target", "/gone /moved /new /news"), (Paths(second, "revisit"), Paths(second, "response")));
        Assert.All(second.Where(record => record["WARC-Type"] == "revisit"), revisit =>
            Assert.Contains(first, record => record["WARC-Date"] == revisit["WARC-Refers-To-Date"])
        );

        async Task<Ended> RunAsync(params string[] words) => (await Ww.RunAsync([.. words, "--join", node.Address])).Succeeded();

        string Paths(List<Dictionary<string, string>> records, string type) =>
            string.Join(
                ' ',
                records
                    .Where(one => one["WARC-Type"] == type)
                    .Select(one => one["WARC-Target-URI"][root.Length..])
                    .Order(StringComparer.Ordinal)
            );
    }

    /// <summary>
    /// Returns the header fields of each WARC record, and its content block under the empty name. Checks lengths and digests.
    /// </summary>
    private static List<Dictionary<string, string>> Read(string path)
    {
        using var reader = new StreamReader(new GZipStream(File.OpenRead(path), CompressionMode.Decompress), Encoding.Latin1);
        var records = new List<Dictionary<string, string>>();
        while (reader.ReadLine() is { } version)
        {
            var record = new Dictionary<string, string>();
            while (reader.ReadLine()!.Split(": ", 2) is [var name, var value])
            {
                record.Add(name, value);
            }

            var block = new char[int.Parse(record["Content-Length"])];
            Assert.Equal(("WARC/1.1", block.Length, "", ""), (version, reader.ReadBlock(block), reader.ReadLine(), reader.ReadLine()));
            Assert.Equal(
                "sha256:" + Convert.ToHexStringLower(SHA256.HashData(Encoding.Latin1.GetBytes(block))),
                record["WARC-Block-Digest"]
            );
            record.Add("", new string(block));
            records.Add(record);
        }

        return records;
    }

    private Task ServeAsync(HttpContext context)
    {
        var path = context.Request.Path.Value;
        context.Response.Headers["X-Robots-Tag"] = path == "/secret" ? "noarchive" : "all";
        var answer = path switch
        {
            "/" => Page("<a href=gone><a href=large><a href=moved><a href=news><a href=secret>", 1),
            "/news" => Page("<title>=1,\"2\"</title>" + (_edition == 2 ? "<a href=new>" : ""), _edition),
            "/large" => Results.Bytes(_large, "text/csv", lastModified: DateTimeOffset.UnixEpoch),
            "/moved" => Results.Redirect("/target"),
            "/gone" => Results.NotFound(),
            _ => Page("text", 1),
        };
        return answer.ExecuteAsync(context);

        static IResult Page(string html, int edition) =>
            Results.Bytes(Encoding.UTF8.GetBytes(html), "text/html", entityTag: new($"\"{edition}\""));
    }
}
