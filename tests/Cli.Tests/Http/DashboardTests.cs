using System.Collections.Concurrent;
using System.Text;
using Deque.AxeCore.Playwright;
using Microsoft.Playwright;
using Wetware.Cli.Tests.Programs;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Tests.Http;

/// <summary>The dashboard in Chromium.</summary>
[Long]
public sealed class DashboardTests(ServedNode served) : IClassFixture<ServedNode>
{
    private const string Hostile = "<img src=x onerror=alert(1)>/?#&\"";

    [Fact]
    public async Task An_operator_sees_a_dead_letter_arrive_and_retries_it_with_the_keyboard()
    {
        var chromium = Tools.Require("chromium");
        using var playwright = await Playwright.CreateAsync();
        await using var browser = await LaunchAsync(playwright, chromium);
        var page = await (await browser.NewContextAsync()).NewPageAsync();
        var errors = new ConcurrentQueue<string>();
        page.PageError += (_, error) => errors.Enqueue(error);
        page.SetDefaultTimeout((float)Patience.Limit.TotalMilliseconds);
        await page.GotoAsync($"{served.Node.Http}/#token={served.Node.Token}");
        await page.GetByText("<b>north</b>").WaitForAsync();
        Assert.DoesNotContain("token", page.Url, StringComparison.Ordinal);
        foreach (var section in new[] { "Keys", "Crawls", "Programs", "Detached", "Topics", "Log", "Queues" })
        {
            await page.GetByRole(AriaRole.Link, new() { Name = section }).PressAsync("Enter");
            await page.Locator($"main:has(h1:text-is('{section}')) .card").First.WaitForAsync();
        }

        await PausesRecurringAsync(page);
        var queue = await served.Session.Queues.OpenAsync(Hostile, new QueueOptions { AttemptsMax = 1 });
        await queue.PublishAsync(Encoding.UTF8.GetBytes(Hostile));
        await foreach (var lease in queue.ConsumeAsync().Take(1))
        {
            await lease.NackAsync();
        }

        await page.GetByRole(AriaRole.Link, new() { Name = Hostile }).PressAsync("Enter");
        await page.GetByRole(AriaRole.Cell, new() { Name = Hostile, Exact = true }).WaitForAsync();
        Assert.Equal(0, await page.Locator("main img").CountAsync());
        Assert.Empty((await page.RunAxe()).Violations.Select(static violation => violation.Help));

        // A live update of the page must not take the keyboard focus from the button.
        await page.GetByText("Retry dead").FocusAsync();
        await queue.PublishAsync("newcomer"u8.ToArray());
        await page.GetByText("newcomer").WaitForAsync();
        foreach (var key in new[] { "Enter", "Tab", "Enter" })
        {
            await page.Keyboard.PressAsync(key);
        }

        await page.GetByText("delivered again: 1").WaitForAsync();
        Assert.Equal(2UL, (await queue.StatsAsync()).Ready);
        await DeletesLettersAsync(page, queue);
        await EndsRetriesAsync(page, queue);
        await SeesOutputAsync(page);
        served.Node.Kill();
        await page.GetByText("The node does not answer.").WaitForAsync();
        Assert.Empty(errors);
    }

    [Fact]
    public async Task The_health_page_shows_each_link_and_disk_and_a_member_that_stops()
    {
        var chromium = Tools.Require("chromium");
        using var folder = new Folder();
        using var first = new WwNode("a", folder.FullPath);
        await first.StartAsync(null, "--http", "http://127.0.0.1:0");
        using var second = new WwNode("b", folder.FullPath, first.Address);
        await second.StartAsync();
        await Patience.Until(first.StatusAsync, static status => status is { Voters.Length: 2 }, "two voters");

        using var playwright = await Playwright.CreateAsync();
        await using var browser = await LaunchAsync(playwright, chromium);
        var page = await (await browser.NewContextAsync()).NewPageAsync();
        var errors = new ConcurrentQueue<string>();
        page.PageError += (_, error) => errors.Enqueue(error);
        page.SetDefaultTimeout((float)Patience.Limit.TotalMilliseconds);
        await page.GotoAsync($"{first.Http}/#token={first.Token}");
        await page.GetByRole(AriaRole.Link, new() { Name = "Health" }).PressAsync("Enter");
        await page.Locator(".card:has-text('Links') td:has-text('ms')").Nth(1).WaitForAsync();
        Assert.Equal(2, await page.Locator(".card:has-text('Members') td:has-text('free')").CountAsync());
        Assert.Empty((await page.RunAxe()).Violations.Select(static violation => violation.Help));

        second.Kill();
        await page.GetByText("stopped: nothing listens").First.WaitForAsync();
        await page.Locator(".card:has-text('Conditions') tr:has-text('no leader'):has-text('start the member')").First.WaitForAsync();
        Assert.Empty((await page.RunAxe()).Violations.Select(static violation => violation.Help));

        // The gossiped record of the dead node expires, with its host name.
        await page.GetByRole(AriaRole.Link, new() { Name = "Cluster" }).PressAsync("Enter");
        await page.Locator($".card:has-text('Nodes') td.long:has-text('–'):has-text('{second.Address.Split("/p2p/")[0]}')").WaitForAsync();
        Assert.Empty(errors);
    }

    internal static Task<IBrowser> LaunchAsync(IPlaywright playwright, string chromium)
    {
        string[] onlyLoopback = ["--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"];
        return playwright.Chromium.LaunchAsync(
            new() { ExecutablePath = chromium, Args = [.. onlyLoopback, "--disable-gpu", "--disable-quic"] }
        );
    }

    private static async Task DeletesLettersAsync(IPage page, Client.MessageQueue queue)
    {
        await queue.PublishAsync("third"u8.ToArray());
        await foreach (var lease in queue.ConsumeAsync().Take(3))
        {
            await lease.FailAsync(Hostile);
        }

        await page.GetByText("See why they died").ClickAsync();
        await page.GetByLabel("Details: 0").ClickAsync();
        await page.GetByLabel("Select 1").CheckAsync();
        await page.Locator(".detail pre").GetByText(Hostile).Nth(1).WaitForAsync();
        Assert.Equal(0, await page.Locator("main img").CountAsync());
        Assert.Empty((await page.RunAxe()).Violations.Select(static violation => violation.Help));
        foreach (var (button, count) in new[] { ("Delete 1 selected", 1), ("Delete all", 2) })
        {
            await page.Locator("#view").GetByText(button).ClickAsync();
            await page.Locator("#yes").ClickAsync();
            await page.GetByText($"that are deleted: {count}").WaitForAsync();
        }

        Assert.Equal(0UL, (await queue.StatsAsync()).Dead);
    }

    private async Task EndsRetriesAsync(IPage page, Client.MessageQueue queue)
    {
        await served.Session.Queues.UpdateAsync(queue.Name, static options => options with { AttemptsMax = 5 });
        var offset = (await queue.PublishAsync("fourth"u8.ToArray())).Offset;
        await (await queue.ConsumeAsync().FirstAsync()).FailAsync(Hostile, TimeSpan.FromHours(1));

        await page.GetByText("See why they fail").ClickAsync();
        await page.GetByLabel($"Run now: {offset}").WaitForAsync();
        Assert.Empty((await page.RunAxe()).Violations.Select(static violation => violation.Help));
        await page.GetByLabel($"Run now: {offset}").ClickAsync();
        await page.GetByText("is due now").WaitForAsync();
        Assert.Equal(1UL, (await queue.StatsAsync()).Ready);

        await page.GetByLabel($"Give up: {offset}").ClickAsync();
        await page.Locator("#yes").ClickAsync();
        await page.GetByText("is given up").WaitForAsync();
        Assert.Equal(1UL, (await queue.StatsAsync()).Dead);
        await served.Node.Log.FirstAsync(static line => line.Contains("is given up", StringComparison.Ordinal), "the action in the log");
    }

    private async Task PausesRecurringAsync(IPage page)
    {
        await served.Session.Queues.OpenAsync("reports");
        await served.Session.Recurring.SetAsync(
            new()
            {
                Name = Hostile,
                Queue = "reports",
                Cron = "@yearly",
            }
        );
        await page.GetByRole(AriaRole.Link, new() { Name = "Recurring" }).PressAsync("Enter");
        await page.GetByRole(AriaRole.Button, new() { Name = "Pause" }).PressAsync("Enter");
        await page.GetByRole(AriaRole.Button, new() { Name = "Resume" }).WaitForAsync();
        Assert.True((await served.Session.Recurring.GetAsync(Hostile))!.IsPaused);
        Assert.Empty((await page.RunAxe()).Violations.Select(static violation => violation.Help));
        await page.GetByRole(AriaRole.Link, new() { Name = "Queues" }).PressAsync("Enter");
    }

    private async Task SeesOutputAsync(IPage page)
    {
        var rom = await File.ReadAllBytesAsync(Path.Combine(AppContext.BaseDirectory, "named.wasm"));
        await using var silence = new System.IO.Pipelines.Pipe().Reader.AsStream();
        using var program = await served.Session.Processes.StartAsync(
            rom,
            new("named", "boss")
            {
                Session = served.Session,
                Grant = ["names"],
                Input = silence,
                Output = new MemoryStream(),
            }
        );
        await page.GetByRole(AriaRole.Link, new() { Name = "Programs" }).PressAsync("Enter");
        await page.GetByRole(AriaRole.Link, new() { Name = $"{program.Pid}", Exact = true }).PressAsync("Enter");
        await page.Locator("pre:has-text('named')").WaitForAsync();
    }
}
