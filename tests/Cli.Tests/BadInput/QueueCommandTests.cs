using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Tests.BadInput;

/// <summary><c>ww queue</c> with real processes.</summary>
[Long]
public sealed class QueueCommandTests(LiveNode live) : IClassFixture<LiveNode>
{
    [Fact]
    public async Task A_key_counts_for_a_line_of_input_and_a_wait_ends_on_an_empty_queue()
    {
        (await RunAsync("queue", "create", "keyed", "--dedupe")).Succeeded();
        (await PublishAsync("charge", "1")).Succeeded();
        (await PublishAsync("charge", "2")).Succeeded();
        Assert.Contains("skipped 1 duplicate", (await PublishAsync("refund", "2")).Succeeded().Error, StringComparison.Ordinal);
        (await PublishAsync("a\nb", "3")).Refused(2, "--key names one message");
        Assert.Equal(["charge", "charge"], (await RunAsync("queue", "sub", "keyed", "--count", "2")).Succeeded().OutputLines);
        (await RunAsync("queue", "sub", "keyed", "--wait", "0", "--count", "1")).Refused(1, "0 of 1 messages arrived");

        Task<Ended> PublishAsync(string input, string key) =>
            Ww.RunUnderAsync(
                ["sh", "-c", """echo "$0" | "$@" """, input],
                "queue",
                "pub",
                "keyed",
                "--key",
                key,
                "--join",
                live.Nodes[0].Address
            );
    }

    [Fact]
    public async Task Messages_are_published_printed_consumed_and_removed()
    {
        (await RunAsync("queue", "create", "jobs", "--attempts", "1")).Succeeded();
        (await RunAsync("queue", "pub", "jobs", "one")).Succeeded();
        (await RunAsync("queue", "pub", "jobs", "two")).Succeeded();
        Assert.Equal(["one", "two"], (await RunAsync("queue", "peek", "jobs")).Succeeded().OutputLines);
        Assert.Equal(["one"], (await RunAsync("queue", "sub", "jobs", "--count", "1")).Succeeded().OutputLines);
        Assert.Contains("jobs", (await RunAsync("queue", "ls")).Succeeded().Output, StringComparison.Ordinal);
        Assert.Contains("\"acked\":1", (await RunAsync("queue", "info", "jobs", "--json")).Succeeded().Output, StringComparison.Ordinal);
        (await RunAsync("queue", "rm", "jobs")).Refused(
            1,
            "queue 'jobs' has 1 messages, which would be lost; repeat the command with --yes"
        );
        (await RunAsync("queue", "purge", "jobs", "--yes")).Succeeded();
        (await RunAsync("queue", "rm", "jobs")).Succeeded();
        (await RunAsync("queue", "pub", "jobs", "three")).Refused(4, "there is no queue 'jobs'");
    }

    [Fact]
    public async Task A_message_waits_for_its_date_and_a_long_removal_shows_its_progress()
    {
        (await RunAsync("queue", "create", "long")).Succeeded();
        (await RunAsync("queue", "pub", "long", "m", "--at", "18:00")).Refused(2, "--at must be a date");
        foreach (var verb in new[] { "purge", "rm" })
        {
            (await InShellAsync("""seq 33000 | "$@" """, "queue", "pub", "long", "--at", "2099-12-24T18:00Z")).Succeeded();
            Assert.Contains("\"delayed\":33000", (await RunAsync("queue", "info", "long", "--json")).Output, StringComparison.Ordinal);
            var removal = await RunAsync("queue", verb, "long", "--yes");
            Assert.Equal((0, "32768 of 33000 messages removed"), (removal.Code, removal.ErrorLines[0]));
        }
    }

    [Fact]
    public async Task The_list_counts_messages_that_wait_a_quiet_reader_stores_its_position_and_a_long_retry_shows_its_progress()
    {
        var limit = TestContext.Current.CancellationToken;
        await using var client = await WetwareClient.ConnectAsync([live.Nodes[0].Address], WetwareClientOptions.Default, limit);
        var queues = client.Session.Queues;
        var queue = await queues.OpenAsync("quiet", new QueueOptions(AttemptsMax: 1), limit);
        var messages = Enumerable.Range(0, 1031).Select(n => QueueOperation.Enqueue(queue.Id, default) with { Group = n < 1023 ? 0 : 1UL });
        await queues.Commands.ExecuteAsync(QueueCommand.Transact([.. messages]), limit);
        Assert.Matches("(?s)READY +WAITING.* 1024 +7 ", (await RunAsync("queue", "ls")).Succeeded().Output);

        using (new WwWatch("queue", "peek", "quiet", "--follow", "--reader", "g", "--all", "--join", live.Nodes[0].Address))
        {
            using var patience = CancellationTokenSource.CreateLinkedTokenSource(limit);
            patience.CancelAfter(TimeSpan.FromMinutes(2));
            await client
                .Session.Keys.WatchAsync("readers/quiet/", 0, patience.Token)
                .FirstAsync(static key => key.Value.Span.EndsWith(":1031"u8), limit);
        }

        var leased = (await queues.Commands.ExecuteAsync(QueueCommand.Lease(queue.Id, 1024, 60_000), limit)).Messages;
        await queues.Commands.ExecuteAsync(
            QueueCommand.Transact([.. leased.Select(one => QueueOperation.Nack(queue.Id, one.Token))]),
            limit
        );
        Assert.Equal(["delivered again: 1024 messages so far"], (await RunAsync("queue", "dead", "retry", "quiet")).Succeeded().ErrorLines);
    }

    [Fact]
    public async Task Piped_lines_keep_their_bytes_and_a_closed_pipe_takes_no_message()
    {
        (await RunAsync("queue", "create", "piped", "--attempts", "1")).Succeeded();
        (await InShellAsync("""printf 'a\377\r\nb\rc' | "$@" """, "queue", "pub", "piped")).Succeeded();
        // The loop ends when the pipe has no reader.
        var closed = await InShellAsync("""{ (while echo; do :; done) 2>/dev/null; "$@"; } | true""", "queue", "sub", "piped", "--all");
        Assert.Contains("the output was closed", closed.Error, StringComparison.Ordinal);
        Assert.Equal(["61ff", "620d63"], (await RunAsync("queue", "sub", "piped", "--hex", "--count", "2")).Succeeded().OutputLines);
    }

    [Fact]
    public async Task A_pipe_gets_messages_for_good_only_if_their_number_is_given()
    {
        (await RunAsync("queue", "create", "headed")).Succeeded();
        (await InShellAsync("""seq 5 | "$@" """, "queue", "pub", "headed")).Succeeded();
        (await RunAsync("queue", "sub", "headed", "--wait", "0")).Refused(2, "add --count");
        (await RunAsync("queue", "peek", "headed", "--reader", "audit")).Refused(2, "add --count");
        Assert.Equal(5, (await RunAsync("queue", "peek", "headed")).Succeeded().OutputLines.Count);
        Assert.Equal(["1"], (await RunAsync("queue", "sub", "headed", "--count", "1")).Succeeded().OutputLines);

        const string ToFile = """file=$(mktemp); "$@" > "$file"; cat "$file"; rm "$file" """;
        Assert.Equal(["2", "3", "4", "5"], (await InShellAsync(ToFile, "queue", "sub", "headed", "--wait", "0")).Succeeded().OutputLines);
        (await RunAsync("queue", "pub", "headed", "6")).Succeeded();
        Assert.Equal(["6"], (await RunAsync("queue", "sub", "headed", "--wait", "0", "--all")).Succeeded().OutputLines);
    }

    [Fact]
    public async Task Messages_and_values_that_are_not_text_are_printed_without_loss()
    {
        const string In = """printf 'a\377' | "$@" """;
        const string Out = """ "$@" | od -An -tx1 | tr -d ' ' """;
        (await RunAsync("queue", "create", "binary")).Succeeded();
        (await InShellAsync(In, "queue", "pub", "binary", "--file", "-")).Succeeded();
        (await InShellAsync(In, "kv", "put", "binary")).Succeeded();
        Assert.Contains("\"hex\":\"61ff\"", (await RunAsync("queue", "peek", "binary", "--json")).Output, StringComparison.Ordinal);
        Assert.Contains("\"hex\":\"61ff\"", (await RunAsync("kv", "get", "binary", "--json")).Output, StringComparison.Ordinal);
        Assert.Equal(["61ff0a"], (await InShellAsync(Out, "queue", "sub", "binary", "--count", "1")).OutputLines);
        Assert.Equal(["61ff0a"], (await InShellAsync(Out, "kv", "get", "binary")).OutputLines);
    }

    /// <summary>
    /// The four messages are in two partitions, so the first lease returns fewer than the three that are wanted. The next lease must not
    /// take too many, because another consumer could have them meanwhile.
    /// </summary>
    [Fact]
    public async Task A_count_leases_no_message_that_is_not_printed()
    {
        (await RunAsync("queue", "create", "counted", "--partitions", "2")).Succeeded();
        (await InShellAsync("""seq 4 | "$@" """, "queue", "pub", "counted")).Succeeded();
        Assert.Equal(3, (await RunAsync("queue", "sub", "counted", "--count", "3")).Succeeded().OutputLines.Count);
        var partitions = (await RunAsync("queue", "info", "counted", "--json")).Succeeded().OutputLines;
        Assert.All(partitions, static partition => Assert.Contains("\"nacked\":0", partition, StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_input_without_an_end_is_refused()
    {
        (await RunAsync("queue", "create", "endless")).Succeeded();
        (await RunAsync("queue", "pub", "endless", "--file", "/dev/zero")).Refused(1, "the input has more than 8 MiB");
        (await InShellAsync(""" "$@" </dev/zero""", "kv", "put", "endless")).Refused(1, "the input has more than 8 MiB");
    }

    [Fact]
    public async Task Names_and_values_forge_no_rows_and_send_nothing_to_the_terminal()
    {
        (await RunAsync("queue", "create", "odd\e[2J\nrow")).Succeeded();
        (await RunAsync("kv", "put", "odd\e", "a\nb")).Succeeded();
        Assert.Contains(@"odd\x1b[2J\x0arow", (await RunAsync("queue", "ls")).Succeeded().Output, StringComparison.Ordinal);
        Assert.Equal([@"odd\x1b  a\x0ab"], (await RunAsync("kv", "ls", "odd")).Succeeded().OutputLines);
    }

    private Task<Ended> InShellAsync(string script, params string[] arguments) =>
        Ww.RunUnderAsync(["sh", "-c", script, "sh"], [.. arguments, "--join", live.Nodes[0].Address]);

    private Task<Ended> RunAsync(params string[] arguments) => Ww.RunAsync([.. arguments, "--join", live.Nodes[0].Address]);
}
