using System.Text;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;

namespace Wetware.Cli.Tests.BadInput;

/// <summary>The actions of <c>ww queue retries</c>, and what failed messages can do to a terminal.</summary>
[Long]
public sealed class RetriesCommandTests(LiveNode live) : IClassFixture<LiveNode>
{
    private const string Hostile = "a\e[2J\u009b\a\tb\nc";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("run")]
    [InlineData("give-up")]
    public async Task A_queue_with_the_name_of_an_action_is_listed_and_its_retries_are_run_or_given_up(string name)
    {
        await using var client = await ConnectAsync();
        var queue = await client.Session.Queues.OpenAsync(name, new(AttemptsMax: 5), Stop);
        await FailAsync(queue, "tea", "milk", "rum");
        Assert.Equal(["tea", "milk", "rum"], (await RunAsync(name)).Succeeded().OutputLines);
        Assert.Equal(["tea"], (await RunAsync("-n", "1", name, "--stack")).Succeeded().OutputLines);

        var dry = (await RunAsync(name, "give-up", "1", "--dry-run")).Succeeded();
        Assert.Contains($"message 1 of queue '{name}' becomes a dead letter", dry.Output, StringComparison.Ordinal);
        (await RunAsync(name, "run", "0", "--dry-run")).Succeeded();
        Refused(4, $"message 9 of queue '{name}' awaits no retry", await RunAsync(name, "give-up", "1", "1", "9"));
        Refused(4, $"message 9 of queue '{name}' awaits no retry", await RunAsync(name, "run", "0", "9", "--dry-run"));
        Assert.True(await queue.StatsAsync(Stop) is { Delayed: 3, Ready: 0, Dead: 0 });

        Assert.Equal(["due now: 1 messages"], (await RunAsync(name, "run", "0")).Succeeded().OutputLines);
        var given = (await RunAsync(name, "give-up", "1", "2", "1", "--json")).Succeeded();
        Assert.Equal([$$"""{"queue":"{{name}}","messages":2}"""], given.OutputLines);
        Assert.True(await queue.StatsAsync(Stop) is { Delayed: 0, Ready: 1, Dead: 2 });
    }

    [Fact]
    public async Task An_action_needs_its_name_offsets_and_partition()
    {
        await using var client = await ConnectAsync();
        var parts = await client.Session.Queues.OpenPartitionedAsync("parts", 2, default, Stop);
        await FailAsync(parts.Partitions[1], "tea");

        Refused(2, "must be 'run' or 'give-up'", await RunAsync("parts", "0"));
        Refused(2, "needs the offsets", await RunAsync("parts", "give-up"));
        Refused(1, "name one of them", await RunAsync("parts", "run", "0"));
        (await RunAsync("parts#2of2", "run", "0")).Succeeded();
        Assert.Equal(1UL, (await parts.Partitions[1].StatsAsync(Stop)).Ready);
    }

    [Fact]
    public async Task A_dry_run_knows_a_nack_without_a_reason_and_doubts_a_message_that_has_not_failed()
    {
        await using var client = await ConnectAsync();
        var queue = await client.Session.Queues.OpenAsync("silent", default, Stop);
        await queue.PublishAsync(new byte[1], default, Stop);
        await (await queue.ConsumeAsync(null, Stop).FirstAsync(Stop)).NackAsync(TimeSpan.FromHours(1), Stop);
        await queue.PublishAsync(new byte[1], new() { Delay = TimeSpan.FromHours(1) }, Stop);

        var dry = (await RunAsync("silent", "give-up", "0", "1", "--dry-run")).Succeeded().Output;
        Assert.Contains("message 0 of queue 'silent' becomes a dead letter", dry, StringComparison.Ordinal);
        Assert.Contains("message 1 of queue 'silent' has not failed", dry, StringComparison.Ordinal);
        Refused(4, "message 1 of queue 'silent' awaits no retry", await RunAsync("silent", "give-up", "0", "1"));
    }

    [Theory]
    [InlineData("retries", 2U)]
    [InlineData("dead ls", 1U)]
    [InlineData("peek", 2U)]
    public async Task A_terminal_gets_escapes_and_a_pipe_gets_the_stored_bytes(string command, uint attempts)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && File.Exists("/usr/bin/script"), "script provides the terminal");
        await using var client = await ConnectAsync();
        await FailAsync(await client.Session.Queues.OpenAsync(command, new(AttemptsMax: attempts), Stop), Hostile);
        string[] arguments = ["queue", .. command.Split(' '), command, "--join", live.Nodes[0].Address];

        var shown = (await UnderAsync("TERM=dumb script -qec \"${*@Q}\" /dev/null")).Output;
        Assert.Contains("a\\x1b[2J\\x9b\\x07\tb", shown, StringComparison.Ordinal);
        Assert.DoesNotContain(shown, static one => char.IsControl(one) && one is not ('\r' or '\n' or '\t'));

        var piped = await UnderAsync("\"$@\" | od -An -v -tx1 | tr -d ' \\n'");
        Assert.Equal(Convert.ToHexStringLower(Encoding.UTF8.GetBytes(Hostile + "\n")), piped.Output.Trim());

        async Task<Ended> UnderAsync(string shell) => (await Ww.RunUnderAsync(["bash", "-c", shell, "bash"], arguments)).Succeeded();
    }

    [Fact]
    public async Task The_log_escapes_the_name_of_a_queue()
    {
        using var folder = new Folder();
        using var node = new WwWatch("start", "--listen", "/ip4/127.0.0.1/tcp/0", "--data", folder.File("data"), "--found-after", "0s");
        var ready = await node.Output.FirstAsync(static line => line.Contains("/ip4/", StringComparison.Ordinal), "an address");
        var address = ready.Split(' ').First(static word => word.StartsWith("/ip4/", StringComparison.Ordinal));
        await using var client = await WetwareClient.ConnectAsync([address], WetwareClientOptions.Default, Stop);
        await FailAsync(await client.Session.Queues.OpenAsync("a\e[2Jb", new(AttemptsMax: 1), Stop), "tea");

        var line = await node.Error.FirstAsync(static line => line.Contains("dead letters;", StringComparison.Ordinal), "a dead letter");
        Assert.Contains(@"queue 'a\x1b[2Jb'", line, StringComparison.Ordinal);
    }

    private static void Refused(int code, string says, Ended ended) =>
        Assert.True(ended.Code == code && ended.Error.Contains(says, StringComparison.Ordinal), ended.ToString());

    /// <summary>Publishes each text, and fails its message with the same text as the error.</summary>
    private static async Task FailAsync(MessageQueue queue, params string[] texts)
    {
        foreach (var text in texts)
        {
            await queue.PublishAsync(Encoding.UTF8.GetBytes(text), default, Stop);
            await (await queue.ConsumeAsync(null, Stop).FirstAsync(Stop)).FailAsync(text, TimeSpan.FromHours(1), Stop);
        }
    }

    private async Task<WetwareClient> ConnectAsync() =>
        await WetwareClient.ConnectAsync([live.Nodes[0].Address], WetwareClientOptions.Default, Stop);

    private Task<Ended> RunAsync(params string[] arguments) =>
        Ww.RunAsync(["queue", "retries", .. arguments, "--join", live.Nodes[0].Address]);
}
