using Wetware.Crawler.Fetch;
using Wetware.Crawler.Pages;
using Wetware.Protocol;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Tests;

/// <summary>A crawl keeps its login, and notices if it has lost it.</summary>
public class LoginTests
{
    [Theory]
    [InlineData("/users/sign_out", true)]
    [InlineData("/Account/LogOff.aspx", true)]
    [InlineData("/wp-login.php?action=logout&n=1", true)]
    [InlineData("/index.php?title=Special:UserLogout", true)]
    [InlineData("/catalog-outlet", false)]
    [InlineData("/blog/how-to-log-out-safely", false)]
    public void A_sign_out_URL_has_the_word_as_a_whole_part(string path, bool isSignOut) =>
        Assert.Equal(isSignOut, Login.IsSignOut(Samples.Url("http://site.example" + path)));

    [Theory]
    [InlineData("Authorization", true)]
    [InlineData("X-Api-Key", true)]
    [InlineData("PRIVATE-TOKEN", true)]
    [InlineData("CF-Access-Client-Id", true)]
    [InlineData("Cache-Control", false)]
    [InlineData("User-Agent", false)]
    [InlineData("Sec-Fetch-User", false)]
    [InlineData("X-Forwarded-For", false)]
    public void Only_a_credential_is_a_login(string name, bool isLogin) =>
        Assert.Equal(isLogin, Login.IsGiven(FetchSettings.Default with { Headers = [new("site.example", name, "x")] }));

    [Fact]
    public async Task Sign_out_links_get_no_request_and_sign_in_pages_no_page()
    {
        using var server = new RawServer(static request =>
            request.Split(' ')[1] switch
            {
                "/" => Page(
                    "<a href=/logout>x</a><a href=/bye></a><a href=/bye><i></i> Sign&nbsp;out</a><a href=/a>a</a><a href=/b>b</a><a href=/c>c</a><a href=/d>d</a>"
                ),
                "/a" => RawServer.Response("Location: /login?next=/a", status: 302),
                "/b" => RawServer.Response("Location: /gate", status: 302),
                "/c" => RawServer.Response("Location: /logout", status: 302),
                "/d" => RawServer.Response("Location: /moved", status: 302),
                "/gate" => Page("<input type=password>"),
                _ => Page(""),
            }
        );

        var results = await CrawlAsync(server);

        Assert.Equal(2u, results["/"].Skipped.SignOut);
        Assert.Equal(
            [FetchProblem.SignIn, FetchProblem.SignIn, FetchProblem.SignOut, FetchProblem.None],
            "abcd".Select(name => PageReport.ProblemOf(results["/" + name]))
        );
        Assert.DoesNotContain(server.Requests, static request => request.Split(' ')[1] is "/logout" or "/bye");
    }

    [Theory]
    [InlineData("<title>Log in | Shop</title><input type=password>", FetchProblem.SignIn)]
    [InlineData("<h1>Please sign in</h1><input type=password>", FetchProblem.SignIn)]
    [InlineData("<title>How to style a login form</title><input type=password>", FetchProblem.None)]
    [InlineData("<title>Sign in</title>Type your password.", FetchProblem.None)]
    [InlineData("<title>Sign in</title><input type=password><a href=/bye>Log out</a>", FetchProblem.None)]
    public async Task A_sign_in_form_in_place_of_a_page_is_a_lost_login(string html, FetchProblem problem)
    {
        using var server = new RawServer(_ => Page(html));
        Assert.Equal(problem, PageReport.ProblemOf((await CrawlAsync(server))["/"]));
    }

    [Theory]
    [InlineData("sid=; Max-Age=0", null)]
    [InlineData("sid=2; Path=/other; Path=/", "Cookie: sid=2")]
    [InlineData("sid=2; Path=/next", "Cookie: sid=2; sid=1")]
    [InlineData("sid=2; Secure", "Cookie: sid=1")]
    public async Task A_site_changes_a_given_cookie_as_in_curl(string set, string? sent)
    {
        using var server = new RawServer(_ => RawServer.Response($"Content-Type: text/html\nSet-Cookie: {set}", "<a href=/next>x</a>"));
        await CrawlAsync(server);
        Assert.Equal(
            sent,
            Array.Find(server.Requests.Last().Split('\n'), static line => line.StartsWith("Cookie", StringComparison.Ordinal))
        );
    }

    private static string Page(string html) => RawServer.Response("Content-Type: text/html", html);

    private static async Task<Dictionary<string, PageItem>> CrawlAsync(RawServer server)
    {
        var options = new FetcherOptions { Settings = new() { GivenCookies = [new("127.0.0.1", "sid", "1")] } };
        await using var crawl = new Crawl(server.Url(), options, rules: new([]) { Level = ClusterLevel.Max });
        crawl.AddWorker();
        return await crawl.FinishAsync();
    }
}
