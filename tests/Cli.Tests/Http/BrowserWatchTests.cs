using Microsoft.Playwright;
using Wetware.Cli.Tests.Programs;
using Wetware.Core.Identity;
using Wetware.Fuzz.Processes;
using Wetware.Host.Sessions;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Http;

/// <summary>The script of the manual watches a closed cluster in Chromium.</summary>
[Long]
public sealed class BrowserWatchTests
{
    [Fact]
    public async Task The_script_resumes_after_a_crash_and_fails_without_a_valid_token()
    {
        var chromium = Tools.Require("chromium");
        var manual = await File.ReadAllTextAsync(Path.Combine(Conformance.Root, "docs", "guides", "http-api.md"));
        var script = manual.Split("```js\n")[1].Split("```")[0];
        using var folder = new Folder();
        using var user = PeerKey.Create();
        using var node = new WwNode("a", folder.FullPath);
        string[] options = ["--http", $"http://127.0.0.1:{Ports.Take()}", "--allow", $"{user.Peer}"];
        var token = LoginToken.Sign(user, "ww", DateTimeOffset.UtcNow.AddDays(1));
        await StartAndPutAsync("scores/a");

        using var playwright = await Playwright.CreateAsync();
        string[] onlyLoopback = ["--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"];
        await using var browser = await playwright.Chromium.LaunchAsync(new() { ExecutablePath = chromium, Args = onlyLoopback });
        var page = await (await browser.NewContextAsync()).NewPageAsync();
        await page.GotoAsync(node.Http + "/healthz");
        await page.EvaluateAsync($"() => {{ window.watch = {script}; window.seen = []; }}");
        const string Refused = "watch('/v1/watch/keys', () => 'wrong', () => {}).catch((error) => error.message)";
        Assert.Contains("token", await page.EvaluateAsync<string>(Refused), StringComparison.Ordinal);

        await page.EvaluateAsync(
            "(token) => { watch('/v1/watch/keys?prefix=scores/', () => token, (name, data) => seen.push(`${name} ${data.key ?? ''}`)); }",
            token
        );
        await SeenAsync("listed ");
        node.Kill();
        await StartAndPutAsync("scores/b");
        var seen = await SeenAsync("put scores/b");
        Assert.Equal(["reset ", "put scores/a", "listed ", "put scores/b"], seen.Where(static one => one != "problem "));

        Task<string[]> SeenAsync(string what) =>
            Patience.Until(() => page.EvaluateAsync<string[]>("seen"), all => all.Contains(what), what);

        async Task StartAndPutAsync(string key)
        {
            await node.StartAsync(null, options);
            await Patience.Until(() => ServedNode.SendAsync(node, "GET /readyz"), static one => one.IsSuccessStatusCode, "readiness");
            await ServedNode.ExpectAsync(200, node, $"PUT /v1/keys/{key}", $"Authorization: Bearer {token}");
        }
    }
}
