using System.Text;
using Deque.AxeCore.Playwright;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Tests.Http;

/// <summary>The pages of queues in Chromium, as an operator with a mouse or a phone uses them.</summary>
[Long]
public sealed class QueuePageTests(ServedNode served) : IClassFixture<ServedNode>, IAsyncLifetime
{
    private IPlaywright? _playwright;
    private IBrowser? _browser;
    private IPage _page = null!;
    private string? _error;

    private QueueClient Queues => served.Session.Queues;

    public async ValueTask InitializeAsync()
    {
        var chromium = Tools.Require("chromium");
        _playwright = await Playwright.CreateAsync();
        _browser = await DashboardTests.LaunchAsync(_playwright, chromium);
        _page = await (
            await _browser.NewContextAsync(
                new()
                {
                    ViewportSize = new() { Width = 1280, Height = 1400 },
                }
            )
        ).NewPageAsync();
        _page.PageError += (_, error) => _error = error;
        _page.SetDefaultTimeout((float)Patience.Limit.TotalMilliseconds);
        await _page.GotoAsync($"{served.Node.Http}/#token={served.Node.Token}");
    }

    public async ValueTask DisposeAsync()
    {
        await (_browser?.DisposeAsync() ?? default);
        _playwright?.Dispose();
        Assert.Null(_error);
    }

    [Theory]
    [InlineData("dead", "Retry", "delivered again: 1")]
    [InlineData("retrying", "Run now", "is due now")]
    public async Task A_double_click_sends_only_its_own_row_and_moves_no_other(string tab, string button, string done)
    {
        var queue = await FailAsync(tab, new(AttemptsMax: tab == "dead" ? 1U : 5U), "a", "b", "c", "d");
        await OpenAsync(queue.Name, tab);
        var first = _page.GetByLabel($"{button}: 0", new() { Exact = true });
        var top = (await first.BoundingBoxAsync())!.Y;
        var box = (await _page.GetByLabel($"{button}: 2", new() { Exact = true }).BoundingBoxAsync())!;
        var posts = 0;
        _page.Request += (_, request) => posts += request.Method == "POST" ? 1 : 0;

        // The second click comes once the page has changed, as it does for a slow hand.
        await _page.Mouse.ClickAsync(box.X + 5, box.Y + 5);
        await _page.GetByText(done).WaitForAsync();
        await _page.GetByLabel($"{button}: 2", new() { Exact = true }).WaitForAsync(new() { State = WaitForSelectorState.Detached });
        Assert.Equal(top, (await first.BoundingBoxAsync())!.Y);
        await _page.Mouse.DownAsync(new() { ClickCount = 2 });
        await _page.Mouse.UpAsync(new() { ClickCount = 2 });

        await _page.GetByLabel("Details: 0").ClickAsync();
        await _page.Locator(".detail").WaitForAsync();
        Assert.Equal(1, posts);
        Assert.Equal(1UL, (await queue.StatsAsync()).Ready);
    }

    [Fact]
    public async Task The_page_of_a_source_leads_to_the_dead_letter_of_a_subscriber_and_its_retry_reaches_only_that_one()
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AddSingleton(served.Session);
        new WetwareBuilder(builder.Services)
            .AddQueue<string>("placed", new(AttemptsMax: 1))
            .AddSubscriber<FailsOnce>("mail")
            .AddSubscriber("audit", static _ => { });
        builder.Services.AddSingleton<FailsOnce>();
        using var host = builder.Build();
        await host.StartAsync();
        await host.Services.GetRequiredService<IMessageQueue<string>>().PublishAsync("tea");

        await OpenAsync("placed");
        await _page.GetByRole(AriaRole.Link, new() { Name = "placed.mail" }).ClickAsync();
        await _page.GetByText("See why they died").ClickAsync();
        await _page.GetByText("no address").WaitForAsync();
        Assert.Empty((await _page.RunAxe()).Violations.Select(static violation => violation.Help));
        await _page.GetByLabel("Retry: 0").DblClickAsync();
        await Patience.Until(() => Queues.DescribeAsync("placed.mail"), static mail => mail.Stats.Acked == 1, "the retry");
        Assert.Equal(1UL, (await Queues.DescribeAsync("placed.audit")).Stats.Accepted);
        await host.StopAsync();
    }

    [Fact]
    public async Task Recurring_shows_its_buttons_and_leads_to_a_partitioned_queue_whose_pause_says_that_it_is_for_all()
    {
        const string Name = "reports-for-the-accounting-department";
        await Queues.OpenPartitionedAsync(Name, 2);
        await served.Session.Recurring.SetAsync(
            new()
            {
                Name = "send-the-quarterly-reports-to-accounting",
                Queue = Name,
                Cron = "0 8 1 JAN,APR,JUL,OCT *",
                TimeZone = "America/Argentina/Buenos_Aires",
            }
        );
        await served.Session.Recurring.TriggerAsync("send-the-quarterly-reports-to-accounting");
        await _page.GetByRole(AriaRole.Link, new() { Name = "Recurring" }).ClickAsync();
        await AssertInViewAsync(_page.GetByText("Trigger"), width: 1280);

        await _page.GetByRole(AriaRole.Link, new() { Name = Name }).ClickAsync();
        await _page.GetByRole(AriaRole.Link, new() { Name = $"{Name}#2of2" }).WaitForAsync();
        Assert.Empty((await _page.RunAxe()).Violations.Select(static violation => violation.Help));
        await _page.GetByRole(AriaRole.Link, new() { Name = $"{Name}#2of2" }).ClickAsync();
        await _page.GetByLabel($"Pause: {Name}#2of2").ClickAsync();
        await _page.GetByText($"Pause all partitions of \"{Name}\"?").WaitForAsync();
    }

    [Fact]
    public async Task Tiles_and_tabs_agree_and_an_ordinary_message_is_no_letter_that_stays()
    {
        var holder = await Queues.OpenAsync("failed");
        await holder.PublishAsync("ordinary"u8.ToArray());
        await FailAsync("jobs", new(AttemptsMax: 1) { DeadLetters = "failed" }, "a", "b");
        await FailAsync("stays", new(AttemptsMax: 1), "a");
        foreach (var (name, messages, dead) in new[] { ("failed", 3, 2), ("stays", 1, 1), ("jobs", 0, 2) })
        {
            await OpenAsync(name, "dead");
            foreach (var (label, count) in new[] { ("Messages", messages), ("Dead letters", dead) })
            {
                Assert.Equal($"{count}", await _page.Locator($".tile:has(dt:text-is('{label}')) .figure").TextContentAsync());
                Assert.Equal($"{count}", await _page.Locator($".tabs a:has-text('{label}') .badge").TextContentAsync());
            }
        }

        await _page.Locator("#view").GetByText("Retry all").ClickAsync();
        await _page.Locator("#yes").ClickAsync();
        await _page.GetByText("delivered again").WaitForAsync();
        Assert.EndsWith("delivered again: 2", await _page.Locator("#outcome").TextContentAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_phone_shows_the_details_of_a_paused_retry_with_its_due_time_and_its_payload_in_order()
    {
        await FailAsync("paused", new(AttemptsMax: 5), "pay \u202e001 to Ann");
        await Queues.PauseAsync("paused");
        await _page.SetViewportSizeAsync(390, 800);
        await OpenAsync("paused", "retrying");
        await _page.Locator("td:has-text('pause') time").WaitForAsync();
        await _page.GetByLabel("Details: 0").ClickAsync();

        await AssertInViewAsync(_page.Locator(".detail .facts"), width: 390);
        await _page.Locator(".detail").GetByText("pay <U+202E>001 to Ann").WaitForAsync();
        Assert.DoesNotContain('\u202e', (await _page.Locator("main").TextContentAsync())!);
    }

    private static async Task AssertInViewAsync(ILocator element, int width)
    {
        var box = (await element.BoundingBoxAsync())!;
        Assert.InRange(box.X, 0, width - box.Width);
    }

    private async Task OpenAsync(string queue, string tab = "all")
    {
        await _page.GotoAsync($"{served.Node.Http}/#queue?name={Uri.EscapeDataString(queue)}&state={tab}");
        await _page.Locator($".tabs a[aria-current][href*='name={queue}&']").WaitForAsync();
    }

    /// <summary>Creates a queue whose messages have each failed once, and would be retried in an hour.</summary>
    private async Task<MessageQueue> FailAsync(string name, QueueOptions options, params string[] texts)
    {
        var queue = await Queues.OpenAsync(name, options);
        await queue.PublishBatchAsync([.. texts.Select(static text => (ReadOnlyMemory<byte>)Encoding.UTF8.GetBytes(text))]);
        await foreach (var lease in queue.ConsumeAsync().Take(texts.Length))
        {
            await lease.FailAsync("it failed", TimeSpan.FromHours(1));
        }

        return queue;
    }

    private sealed class FailsOnce : IMessageHandler<string>
    {
        private int _calls;

        public ValueTask HandleAsync(QueueMessage<string> message, CancellationToken cancellationToken) =>
            ++_calls == 1 ? throw new InvalidDataException("no address") : default;
    }
}
