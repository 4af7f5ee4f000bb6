using Microsoft.AspNetCore.Http;
using Wetware.Cli.Tests.Programs;
using Wetware.Testing;
using static Wetware.Cli.Tests.Crawling.ScriptedSite;

namespace Wetware.Cli.Tests.Crawling;

/// <summary>The forms of <c>ww crawl</c> that write files and reports.</summary>
[Long]
public sealed class ScrapeCommandTests : IDisposable
{
    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_killed_crawl_resumes_and_writes_each_row_once_and_names_its_gaps()
    {
        var (reached, isOpen) = (new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously), false);
        await using var site = await StartAsync(
            (path, _) =>
                path switch
                {
                    "/" => "<h1>Shop</h1>" + Links("tea", "old", "xhtml", "deep", "late"),
                    "/tea" => "<meta name=robots content=nofollow><h1>Thé, \"green\"</h1><p class=price>=1+1",
                    "/old" => Results.Redirect("/tea", permanent: true),
                    "/xhtml" => Results.Text(
                        "<html><script src='a.js'/><h1>Cup</h1><p class='price'>-2.50</p></html>",
                        "application/xhtml+xml"
                    ),
                    "/deep" => string.Concat(Enumerable.Repeat("<div>", 10_000)),
                    "/late" => reached.TrySetResult(true) || !Volatile.Read(ref isOpen) ? Results.StatusCode(503) : "<h1>Late</h1>",
                    _ => null,
                }
        );
        var (spec, csv, data) = (_folder.File("crawl.toml"), _folder.File("items.csv"), _folder.File("data"));
        await File.WriteAllTextAsync(spec, "[extract]\ntitle = 'h1'\nprice = '.price::text'\nauthor = '.typo'");
        string[] command = ["crawl", site.Root, "--spec", spec, "--out", csv, "--data", data];
        var start = Ww.StartInfo(command);
        start.Environment["TMPDIR"] = _folder.FullPath;
        using (var first = Ww.Start(start))
        {
            await Patience.For(first.StandardError.ReadLineAsync(), "the first line of progress");
            await Patience.For(reached.Task, "the last page");
            first.Kill();
            await first.WaitForExitAsync();
        }

        Volatile.Write(ref isOpen, true);
        var ended = (await Ww.RunAsync([.. command, "--accept-loss", "1"])).Succeeded();

        var rows = (await File.ReadAllLinesAsync(csv)).Select(row => row.Replace(site.Root, "", StringComparison.Ordinal)).ToArray();
        Assert.Equal("url,title,price,author", rows[0]);
        Assert.Equal(
            ["/,Shop,,", "/late,Late,,", "/tea,\"Thé, \"\"green\"\"\",'=1+1,", "/xhtml,Cup,-2.50,"],
            rows.Skip(1).Order(StringComparer.Ordinal)
        );
        Assert.Single(site.Requested, "/");
        Assert.All(["resuming crawl 1", "none has a value for 'author'", "256 levels", "not followed (--ignore-robots)"], text =>
            Assert.Contains(text, ended.Error + ended.Output, StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task A_link_check_reports_all_referrers_and_does_not_crawl_other_sites()
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var other = await StartAsync((path, _) => path == "/" ? Links("inner") : null);
        await using var site = await StartAsync(
            (path, _) =>
                path switch
                {
                    "/" => Links("a", "gone", other.Root, other.Root + "/away"),
                    "/a" => Links("gone#part", "http://[bad") + "<img src=no.png>",
                    _ => null,
                }
        );
        var csv = _folder.File("broken.csv");

        var ended = await Ww.RunAsync(
            "crawl",
            site.Root,
            "--check-links",
            "--allow-network",
            "loopback",
            "--out",
            csv,
            "--join",
            cluster.Addresses[0],
            "--namespace",
            cluster.ClientOptions.Namespace
        );

        Assert.True(ended.Code == 1, ended.ToString());
        Assert.Equal(
            [
                "(invalid),0,\"not a valid URL, or too long\",/a",
                "/gone,404,status 404,/",
                "/gone,404,status 404,/a",
                "/no.png,404,status 404,/a",
                other.Root + "/away,404,status 404,/",
            ],
            (await File.ReadAllLinesAsync(csv))
                .Skip(1)
                .Select(row => row.Replace(site.Root + "/", "/", StringComparison.Ordinal))
                .Order(StringComparer.Ordinal)
        );
        Assert.DoesNotContain("/inner", other.Requested);
    }

    [Fact]
    public async Task A_login_reaches_only_its_site_and_stays_out_of_the_archive()
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var other = await StartAsync((_, context) => $"got [{SecretsOf(context)}]");
        await using var site = await StartAsync(
            (path, context) =>
                SecretsOf(context) != "Bearer secret1secret2id=secret3" ? Results.Unauthorized()
                : path == "/" ? Links("out", "..%2f..%2fescape")
                : path == "/out" ? Results.Redirect(other.Root + "/in")
                : "private"
        );
        var (warc, mirror) = (_folder.File("site.warc"), _folder.File("mirror"));

        var ended = await Ww.RunAsync([
            "crawl",
            site.Root,
            "--host",
            other.Authority,
            "--bearer",
            "secret1",
            "--header",
            "X-Key: secret2",
            "--cookie",
            "id=secret3",
            "--out",
            warc,
            "--mirror",
            mirror,
            "--join",
            cluster.Addresses[0],
            "--namespace",
            cluster.ClientOptions.Namespace,
        ]);

        var archive = await File.ReadAllTextAsync(warc);
        Assert.DoesNotContain("secret", ended.Succeeded().Output + ended.Error + archive, StringComparison.Ordinal);
        Assert.Contains("got []", archive, StringComparison.Ordinal);
        Assert.Equal(
            [$"<a href=\"../{other.Authority.Replace(':', '_')}/in.html\">x</a><a href=\"_._.._escape.html\">x</a>", "got []", "private"],
            Directory.GetFiles(mirror, "*", SearchOption.AllDirectories).Select(File.ReadAllText).Order(StringComparer.Ordinal)
        );

        static string SecretsOf(HttpContext context) =>
            $"{context.Request.Headers.Authorization}{context.Request.Headers["X-Key"]}{context.Request.Headers.Cookie}";
    }

    [Fact]
    public async Task An_empty_schema_is_refused()
    {
        var (schema, rom) = (_folder.File("schema.json"), Path.Combine(AppContext.BaseDirectory, "extract.wasm"));
        await File.WriteAllTextAsync(schema, "");

        (await Ww.RunAsync("crawl", "http://127.0.0.1:1/", "--rom", rom, "--item-schema", schema, "--data", _folder.File("data"))).Refused(
            2,
            "empty"
        );
    }
}
