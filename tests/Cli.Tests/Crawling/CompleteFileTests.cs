using Microsoft.AspNetCore.Http;
using Wetware.Cli.Tests.Programs;
using static Wetware.Cli.Tests.Crawling.ScriptedSite;

namespace Wetware.Cli.Tests.Crawling;

/// <summary>Exit code 0 of <c>ww crawl</c> means that its output is complete.</summary>
[Long]
public sealed class CompleteFileTests : IDisposable
{
    private readonly Folder _folder = new();

    private string Csv => _folder.File("items.csv");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_outage_keeps_the_earlier_file_and_a_retry_completes_the_new_one()
    {
        var isDown = true;
        await using var site = await StartAsync(
            (path, context) =>
                path switch
                {
                    "/" => Links("p/1", "gone", "list"),
                    "/list" when Volatile.Read(ref isDown) && context.Response.Headers.TryAdd("Retry-After", "1") => Results.StatusCode(
                        503
                    ),
                    "/list" => Links("/", "p/1", "p/2"),
                    "/p/1" or "/p/2" => $"<h1>{path[^1]}</h1>",
                    _ => null,
                }
        );
        await File.WriteAllTextAsync(Csv, "yesterday");
        var command = Scrape(site.Root, "--extract-on", "/p/", "--host-requests", "1");

        var ended = await Ww.RunAsync([.. command, "--host-wait", "0"]);

        Assert.True(ended.Code == ExitCode.Incomplete, ended.ToString());
        Assert.Equal("yesterday", await File.ReadAllTextAsync(Csv));
        Assert.Equal(["/p/1,1"], Rows(Csv + ".partial", site));
        Assert.Equal(
            ["/,200,skipped,it does not match --extract-on,", "/gone,404,answered,status 404,/", "/list,503,outage,status 503,/"],
            Rows(Csv + ".missing", site)
        );

        Volatile.Write(ref isDown, false);
        site.Requested.Clear();
        (await Ww.RunAsync([.. command, "--retry", "--each", "p"])).Refused(2, "--each");
        (await Ww.RunAsync([.. command, "--retry"])).Succeeded();

        Assert.Equal(["/p/1,1", "/p/2,2"], Rows(Csv, site));
        Assert.Equal(["/gone", "/list", "/p/2", "/robots.txt"], site.Requested.Order(StringComparer.Ordinal));
        Assert.False(File.Exists(Csv + ".partial"));
    }

    [Fact]
    public async Task A_resume_after_a_hangup_takes_a_new_login_and_refuses_a_new_list()
    {
        var reached = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var site = await StartAsync(
            (path, context) =>
                path switch
                {
                    "/robots.txt" => null,
                    "/a" when context.Response.Headers.TryAdd("Set-Cookie", "sid=stale") => "<h1>first</h1>",
                    _ when context.Request.Cookies["sid"] == "new" => "<h1>second</h1>",
                    "/b" => Results.Redirect("/login"),
                    "/c" => Results.Stream(_ =>
                        reached.TrySetResult(true) ? Task.Delay(Timeout.Infinite, context.RequestAborted) : Task.CompletedTask
                    ),
                    _ => "<h1>Sign in</h1>",
                }
        );
        var list = _folder.File("urls.txt");
        var command = Scrape(site.Root + "/a", "--urls", list, "--host-requests", "1");
        await File.WriteAllLinesAsync(list, [site.Root + "/b", site.Root + "/c"]);
        var start = Ww.StartInfo([.. command, "--cookie", "sid=old"]);
        start.Environment["TMPDIR"] = _folder.FullPath;
        using (var first = Ww.Start(start))
        {
            await Patience.For(first.StandardError.ReadLineAsync(), "the first line of progress");
            await Patience.For(reached.Task, "the last page");
            Signals.Send("HUP", first.Id);
            await Patience.For(first.StandardError.ReadToEndAsync(), "the end of the command");
        }

        Assert.Empty(Directory.GetDirectories(_folder.FullPath, "ww-crawl-*"));
        Assert.Empty(Directory.GetFiles(_folder.FullPath, "*items*"));
        await File.WriteAllLinesAsync(list, [site.Root + "/b"]);
        (await Ww.RunAsync([.. command, "--cookie", "sid=old"])).Refused(2, "--urls");
        await File.WriteAllLinesAsync(list, [site.Root + "/c", site.Root + "/b"]);
        (await Ww.RunAsync([.. command, "--cookie", "sid=new", "--delay", "1"])).Succeeded();

        Assert.Equal(["/a,first", "/b,second", "/c,second"], Rows(Csv, site));
    }

    [Fact]
    public async Task A_recrawl_has_the_rows_of_unchanged_pages_and_standard_output_has_only_rows()
    {
        await using var site = await StartAsync((_, _) => Results.Bytes("<h1>-20%</h1>"u8.ToArray(), "text/html", entityTag: new("\"1\"")));
        (await Ww.RunAsync(Scrape(site.Root))).Succeeded();

        var ended = await Ww.RunAsync(
            "crawl",
            site.Root,
            "--data",
            _folder.File("data"),
            "--extract",
            "title=h1",
            "--recrawl",
            "1",
            "--out",
            "-",
            "--csv",
            "raw"
        );

        Assert.Equal($"url,title\n{site.Root}/,-20%", ended.Succeeded().Output.ReplaceLineEndings("\n").TrimEnd());
    }

    [Fact]
    public async Task A_recrawl_has_no_row_of_a_page_that_has_lost_its_links()
    {
        var link = "old";
        await using var site = await StartAsync((path, _) => path == "/" ? Links(Volatile.Read(ref link)) : "<h1>x</h1>");
        (await Ww.RunAsync(Scrape(site.Root))).Succeeded();
        Volatile.Write(ref link, "new");

        (await Ww.RunAsync(Scrape(site.Root, "--recrawl", "1"))).Succeeded();

        Assert.Equal(["/,", "/new,x"], Rows(Csv, site));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_recrawl_without_fields_has_the_URLs_and_titles_of_a_fresh_run(bool hasStart)
    {
        var link = "old";
        await using var site = await StartAsync(
            (path, _) =>
                path == "/"
                    ? Links("same", Volatile.Read(ref link))
                    : Results.Bytes("<title>t</title>"u8.ToArray(), "text/html", entityTag: new("\"1\""))
        );
        string[] command = ["crawl", "--out", Csv, "--data", _folder.File("data"), "--allow-network", "loopback"];
        (await Ww.RunAsync([.. command, "--", site.Root, .. hasStart ? [site.Root + "/dropped"] : Array.Empty<string>()])).Succeeded();
        Volatile.Write(ref link, "new");

        (await Ww.RunAsync([.. command, "--recrawl", "1", .. hasStart ? [site.Root] : Array.Empty<string>()])).Succeeded();

        var rows = Rows(Csv, site).Select(static row => string.Join(' ', row.Split(',')[2..7])).Order(StringComparer.Ordinal);
        Assert.Equal(["/ Page 200 0 ", "/new Page 200 1 t", "/same Unchanged 200 1 t"], rows);
    }

    [Theory]
    [InlineData(403, 0, "login")]
    [InlineData(403, 3, "login")]
    [InlineData(401, 3, "login")]
    [InlineData(403, 100, "failed")]
    public async Task A_lost_login_is_told_from_a_forbidden_page(int status, int lifetime, string kind)
    {
        await using var site = await StartAsync(
            (path, context) =>
                path switch
                {
                    "/robots.txt" => null,
                    "/" => Links("p/1", "p/2", "p/3", "p/4"),
                    _ when context.Request.Cookies["sid"] == "new" => "<h1>x</h1>",
                    _ => Interlocked.Decrement(ref lifetime) < 0 || path == "/p/4" ? Results.StatusCode(status) : "<h1>x</h1>",
                }
        );
        var command = Scrape(site.Root, "--host-requests", "1");

        var ended = await Ww.RunAsync([.. command, "--cookie", "sid=old"]);

        Assert.True(ended.Code == ExitCode.Incomplete, ended.ToString());
        Assert.Equal($"/p/4,{status},{kind},status {status},/", Rows(Csv + ".missing", site).Last());
        (await Ww.RunAsync([.. command, "--cookie", "sid=new", "--retry"])).Succeeded();
        Assert.Equal(5, Rows(Csv, site).Count());
    }

    [Fact]
    public async Task Rows_that_fall_keep_the_earlier_file_until_the_change_is_accepted()
    {
        var count = 10;
        await using var site = await StartAsync(
            (path, _) =>
                path == "/" ? Links(Enumerable.Range(0, Volatile.Read(ref count)).Select(static i => $"p/{i}")) : $"<h1>{path}</h1>"
        );
        var command = Scrape(site.Root, "--extract-on", "/p/");
        (await Ww.RunAsync([.. command, "--require", "price"])).Refused(2, "--require");
        (await Ww.RunAsync([.. command, "--require", "title", "--min-rows", "10"])).Succeeded();
        Volatile.Write(ref count, 4);

        var ended = await Ww.RunAsync(command);

        Assert.True(ended.Code == ExitCode.Incomplete, ended.ToString());
        Assert.Contains("the rows fell from 10 to 4 (--accept-drop", ended.Error, StringComparison.Ordinal);
        Assert.Equal(10, Rows(Csv, site).Count());
        Assert.Equal(ExitCode.Incomplete, (await Ww.RunAsync([.. command, "--retry"])).Code);
        (await Ww.RunAsync([.. command, "--accept-drop", "100%", "--retry"])).Succeeded();
        Assert.Equal(4, Rows(Csv, site).Count());
    }

    [Theory]
    [InlineData(202)]
    [InlineData(200)]
    public async Task A_retry_replaces_the_response_of_a_challenge_in_a_mirror(int status)
    {
        var isOpen = false;
        await using var site = await StartAsync(
            (path, context) =>
                path switch
                {
                    "/" => Links("/a.html") + "<img src=data:, data-src=/lazy.png>",
                    "/lazy.png" => Results.Text("png", "image/png"),
                    "/a.html" when Volatile.Read(ref isOpen) => "page",
                    "/a.html" when context.Response.Headers.TryAdd("x-amzn-waf-action", "challenge") => Results.Text(
                        "wall",
                        "text/html",
                        statusCode: status
                    ),
                    _ => null,
                }
        );
        string[] command =
        [
            "crawl",
            site.Root,
            "--mirror",
            _folder.File("site"),
            "--out",
            _folder.File("a.warc"),
            "--data",
            _folder.File("data"),
        ];
        Assert.Equal(ExitCode.Incomplete, (await Ww.RunAsync(command)).Code);
        Volatile.Write(ref isOpen, true);

        (await Ww.RunAsync([.. command, "--retry"])).Succeeded();

        var host = Assert.Single(Directory.GetDirectories(_folder.File("site")));
        Assert.Equal("page", await File.ReadAllTextAsync(Path.Join(host, "a.html")));
        Assert.True(File.Exists(Path.Join(host, "lazy.png")));
        Assert.DoesNotContain("wall", await File.ReadAllTextAsync(_folder.File("a.warc")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--out", "site.warc", "wall")]
    [InlineData("--out", "site.warc.gz", "wall with a number")]
    [InlineData("--out", "site.warc.gz", "gone")]
    [InlineData("--mirror", "site", "wall")]
    [InlineData("--mirror", "site", "wall with a number")]
    [InlineData("--mirror", "site", "redirect")]
    [InlineData("--mirror", "site", "ban")]
    public async Task An_archive_or_a_mirror_is_replaced_only_by_a_complete_one(string option, string name, string fault)
    {
        var (state, version) = ("", 1);
        await using var site = await StartAsync(
            (path, _) =>
                (path, Volatile.Read(ref state)) switch
                {
                    ("/robots.txt", _) => null,
                    ("/", _) => $"version {version}" + Links(Enumerable.Range(0, 10).Select(static i => $"/p/{i}")),
                    ("/p/0" or "/wait", _) or (_, "") => $"<title>{path}</title>version {version}",
                    (_, "wall") => "<script src=/p/0></script>",
                    (_, "wall with a number") => $"<title>One moment</title>Reference {Guid.NewGuid()}",
                    (_, "redirect") => Results.Redirect("/wait"),
                    (_, var other) => Results.StatusCode(other == "ban" ? 403 : 404),
                }
        );
        var output = _folder.File(name);
        string[] command = ["crawl", site.Root, option, output, "--min-rows=2", "--data", _folder.File("data")];
        (await Ww.RunAsync(command)).Succeeded();
        var files = option == "--out" ? [output] : Directory.GetFiles(output, "*.html", SearchOption.AllDirectories);
        var earlier = Array.ConvertAll(files, File.ReadAllBytes);
        version++;
        Volatile.Write(ref state, fault);

        var ended = await Ww.RunAsync(command);

        Assert.True(ended.Code == ExitCode.Incomplete, ended.ToString());
        Assert.Equal(earlier, Array.ConvertAll(files, File.ReadAllBytes));
        Volatile.Write(ref state, "");
        (await Ww.RunAsync([.. command, "--retry"])).Succeeded();
        Assert.All(files.Zip(earlier), static one => Assert.NotEqual(one.Second, File.ReadAllBytes(one.First)));
        Volatile.Write(ref state, fault);
        (await Ww.RunAsync([.. command, "--accept-drop=100%", "--accept-status=403"])).Succeeded();
    }

    [Theory]
    [InlineData("""{"items":[]}""", ExitCode.Success)]
    [InlineData("""{"items":null}""", ExitCode.Success)]
    [InlineData("""{"error":"slow down"}""", ExitCode.Incomplete)]
    public async Task A_message_of_an_API_is_told_from_an_empty_list(string last, int code)
    {
        await using var site = await StartAsync(
            (path, _) => Results.Text(path == "/1" ? """{"items":[{"n":1}]}""" : last, "application/json")
        );
        var pages = Enumerable.Range(1, 4).Select(i => $"{site.Root}/{i}");

        var ended = await Ww.RunAsync([
            "crawl",
            .. pages,
            "--each=$.items[*]",
            "--extract=n=$.n",
            "--out=-",
            "--data",
            _folder.File("data"),
        ]);

        Assert.True(ended.Code == code, ended.ToString());
    }

    [Theory]
    [InlineData("--accept-loss=0", ExitCode.Incomplete)]
    [InlineData("--accept-loss=1", ExitCode.Success)]
    [InlineData("--accept-status=403", ExitCode.Success)]
    public async Task Items_that_stay_in_the_cluster_are_judged_too(string option, int code)
    {
        await using var site = await StartAsync(
            static (path, _) =>
                path switch
                {
                    "/" => Links("p/1", "coffee"),
                    "/coffee" => Results.StatusCode(403),
                    "/p/1" => "<h1>tea</h1>",
                    _ => null,
                }
        );
        string[] command = ["crawl", site.Root, "--extract-on=/p/", "--extract=name=h1", "--data", _folder.File("data")];

        foreach (var ended in new[] { await Ww.RunAsync([.. command, option]), await Ww.RunAsync([.. command, option, "--recrawl=1"]) })
        {
            Assert.True(ended.Code == code, ended.ToString());
        }
    }

    [Theory]
    [InlineData("--out=-")]
    [InlineData("--check-links")]
    public async Task A_retry_without_a_file_to_complete_is_refused(string option) =>
        (await Ww.RunAsync("crawl", "http://127.0.0.1:1/", option, "--retry")).Refused(2, "repeat the command");

    [Theory]
    [InlineData("--include=/docs/")]
    [InlineData("--depth=0")]
    public async Task A_mirror_has_the_assets_of_its_pages_outside_its_scope(string scope)
    {
        await using var site = await StartAsync(
            (path, _) =>
                path switch
                {
                    "/docs/" => Links("/blog") + "<link rel=stylesheet href=/a.css><img src=/ad.gif><img src=/gone.png>",
                    "/a.css" => Results.Text("p { background: url(old.png) }", "text/css"),
                    "/old.png" => Results.Redirect("/new.png"),
                    "/new.png" => Results.Text("png", "image/png"),
                    _ => "<img src=deeper/gone.png>",
                }
        );
        var mirror = _folder.File("site");

        (
            await Ww.RunAsync("crawl", site.Root + "/docs/", scope, "--exclude=*.gif", "--mirror", mirror, "--data", _folder.File("data"))
        ).Succeeded();

        Assert.Equal(
            ["/a.css", "/docs/", "/gone.png", "/new.png", "/old.png", "/robots.txt"],
            site.Requested.Order(StringComparer.Ordinal)
        );
        var host = Assert.Single(Directory.GetDirectories(mirror));
        Assert.Contains("../a.css", await File.ReadAllTextAsync(Path.Join(host, "docs", "index.html")), StringComparison.Ordinal);
        Assert.Matches(@"url\(.?new.png", await File.ReadAllTextAsync(Path.Join(host, "a.css")));
    }

    [Theory]
    [InlineData("--out", "site.warc")]
    [InlineData("--mirror", "site")]
    public async Task A_retry_completes_an_archive_or_a_mirror(string option, string name)
    {
        await using var site = await StartAsync(
            (path, context) =>
                path switch
                {
                    "/" => Links("/a.html") + "<img src=/logo.png>",
                    "/a.html" => context.Request.Cookies["sid"] == "new" ? Links("/", "/b.html") : Results.StatusCode(401),
                    "/b.html" => "b",
                    _ => null,
                }
        );
        var output = _folder.File(name);
        string[] command = ["crawl", site.Root, option, output, "--exclude", "*.png", "--data", _folder.File("data"), "--cookie"];
        Assert.Equal(ExitCode.Incomplete, (await Ww.RunAsync([.. command, "sid=old"])).Code);
        Assert.Equal(ExitCode.Incomplete, (await Ww.RunAsync([.. command, "sid=old", "--retry"])).Code);
        site.Requested.Clear();

        var ended = (await Ww.RunAsync([.. command, "sid=new", "--retry"])).Succeeded();

        Assert.Equal(["/a.html", "/b.html", "/robots.txt"], site.Requested.Order(StringComparer.Ordinal));
        if (option == "--out")
        {
            var heads = (await File.ReadAllLinesAsync(output)).Where(static line => line.StartsWith("HTTP/", StringComparison.Ordinal));
            Assert.Equal(["200", "200", "200"], heads.Select(static line => line.Split(' ')[1]));
        }
        else
        {
            var host = Assert.Single(Directory.GetFileSystemEntries(output));
            Assert.Equal(3, Directory.GetFiles(host).Length);
            Assert.Matches("href=.a.html", await File.ReadAllTextAsync(Path.Join(host, "index.html")));
            Assert.Contains("1  references to styles", ended.ToString(), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_resumed_link_check_asks_again_for_broken_targets_and_crawls_no_other_site()
    {
        var reached = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var other = await StartAsync((path, _) => path == "/in/far" && reached.Task.IsCompleted ? Links("beyond") : null);
        await using var site = await StartAsync(
            (path, context) =>
                path switch
                {
                    "/" => Links(other.Root + "/in/far", "in/a", "out", "gone", "in/next"),
                    "/in/a" or "/out" when reached.Task.IsCompleted => Links("lost"),
                    // With --depth, all links of the start page have their results before this one is requested.
                    "/in/next" => Links("last"),
                    "/in/last" => Results.Stream(_ =>
                        reached.TrySetResult(true) ? Task.Delay(Timeout.Infinite, context.RequestAborted) : Task.CompletedTask
                    ),
                    _ => null,
                }
        );
        string[] command =
        [
            "crawl",
            site.Root,
            "--check-links",
            "--include",
            "/in/",
            "--depth",
            "5",
            "--allow-network",
            "loopback",
            "--out",
            Csv,
            "--data",
            _folder.File("data"),
        ];
        using (var first = Ww.Start(Ww.StartInfo(command)))
        {
            await Patience.For(first.StandardError.ReadLineAsync(), "the first line of progress");
            await Patience.For(reached.Task, "the last page");
            Signals.Send("TERM", first.Id);
            await Patience.For(first.StandardError.ReadToEndAsync(), "the end of the command");
        }

        var ended = await Ww.RunAsync(command);

        Assert.Contains("URLs to retry: 4", ended.ToString(), StringComparison.Ordinal);
        Assert.Equal(["/gone,404,status 404,/", "/in/lost,404,status 404,/in/a"], Rows(Csv, site));
        Assert.DoesNotContain(other.Requested, static path => path == "/in/beyond");
    }

    [Fact]
    public async Task A_link_check_accepts_statuses_and_finds_missing_fragments()
    {
        await using var site = await StartAsync(
            (path, context) =>
                path switch
                {
                    "/" => Links("busy", "#top", "#none", "old#caf%C3%A9", "old#lost", "new#name"),
                    "/busy" when context.Response.Headers.TryAdd("Retry-After", "600") => Results.StatusCode(429),
                    "/old" => Results.Redirect("/new"),
                    "/new" => "<p id=café><a name=name></a>",
                    _ => null,
                }
        );

        var ended = await Ww.RunAsync(
            "crawl",
            site.Root,
            "--data",
            _folder.File("data"),
            "--check-fragments",
            "--accept-status",
            "429",
            "--out",
            Csv
        );

        Assert.True(ended.Code == ExitCode.Failure, ended.ToString());
        Assert.Equal(["/#none,200,the page has no such fragment,/", "/old#lost,200,the page has no such fragment,/"], Rows(Csv, site));
    }

    [Fact]
    public async Task The_status_says_what_a_crawl_waits_for()
    {
        await using var site = await StartAsync(
            (path, context) => path == "/" && context.Response.Headers.TryAdd("Retry-After", "600") ? Results.StatusCode(429) : null
        );
        var start = Ww.StartInfo(Scrape(site.Root));
        start.Environment["TMPDIR"] = _folder.FullPath;
        using var crawl = Ww.Start(start);
        try
        {
            Assert.EndsWith(
                $"s for {site.Root}/: status 429 with Retry-After",
                await Patience.For(ReadReasonAsync(), "the reason"),
                StringComparison.Ordinal
            );
        }
        finally
        {
            crawl.Kill();
            await crawl.WaitForExitAsync();
        }

        async Task<string?> ReadReasonAsync() =>
            await crawl.StandardError.ReadLineAsync() is var line && line?.Contains("it waits", StringComparison.Ordinal) == false
                ? await ReadReasonAsync()
                : line;
    }

    private static IEnumerable<string> Rows(string file, ScriptedSite site) =>
        File.ReadAllLines(file).Skip(1).Select(row => row.Replace(site.Root, "", StringComparison.Ordinal)).Order(StringComparer.Ordinal);

    private string[] Scrape(params string[] options) =>
        ["crawl", .. options, "--extract", "title=h1", "--out", Csv, "--data", _folder.File("data")];
}
