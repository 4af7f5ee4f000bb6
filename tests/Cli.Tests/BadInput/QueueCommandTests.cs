using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.BadInput;

/// <summary><c>ww queue</c> with real processes.</summary>
public sealed class QueueCommandTests(LiveNode live) : IClassFixture<LiveNode>
{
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
    public async Task Piped_lines_keep_their_bytes_and_a_closed_pipe_takes_no_message()
    {
        (await RunAsync("queue", "create", "piped", "--attempts", "1")).Succeeded();
        (await InShellAsync("""printf 'a\377\r\nb\rc' | "$@" """, "queue", "pub", "piped")).Succeeded();
        // The loop ends when the pipe has no reader.
        var closed = await InShellAsync("""{ (while echo; do :; done) 2>/dev/null; "$@"; } | true""", "queue", "sub", "piped");
        Assert.Contains("the output was closed", closed.Error, StringComparison.Ordinal);
        Assert.Equal(["61ff", "620d63"], (await RunAsync("queue", "sub", "piped", "--hex", "--count", "2")).Succeeded().OutputLines);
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

    /// <summary>The first lease returns fewer messages than asked for. A message that is given back would lose its place.</summary>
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
