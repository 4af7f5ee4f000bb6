using System.Text;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Tests.BadInput;

/// <summary>Stored text cannot control the terminal of the operator who reads it.</summary>
[Long]
public sealed class TerminalTests(LiveNode live) : IClassFixture<LiveNode>
{
    private const string Text = "a\e]0;title\a\u009b2J\rb";

    [Theory]
    [InlineData("kv get text", true)]
    [InlineData("kv get text --raw", true)]
    [InlineData("kv ls", false)]
    [InlineData("queue peek texts", true)]
    [InlineData("queue dead ls texts", true)]
    [InlineData("queue retries texts", true)]
    public async Task A_terminal_gets_escapes_and_a_pipe_gets_the_stored_bytes(string command, bool printsBytes)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && File.Exists("/usr/bin/script"), "script provides the terminal");
        var (limit, bytes) = (TestContext.Current.CancellationToken, Encoding.UTF8.GetBytes(Text));
        await using var client = await WetwareClient.ConnectAsync([live.Nodes[0].Address], WetwareClientOptions.Default, limit);
        await client.Session.Keys.PutAsync("text", bytes, cancellationToken: limit);
        await client.Session.Keys.PutAsync(Text, bytes, cancellationToken: limit);
        var queue = await client.Session.Queues.OpenAsync("texts", default, limit);
        await queue.PurgeAsync(limit);
        await queue.PublishBatchAsync([bytes, bytes, bytes], cancellationToken: limit);
        var leased = await client.Session.Queues.Commands.ExecuteAsync(QueueCommand.Lease(queue.Id, 2, 60_000), limit);
        var nacks = leased.Messages.Select(
            (message, i) => QueueOperation.Nack(queue.Id, message.Token, 3_600_000) with { Error = Text, IsFinal = i == 0 }
        );
        await client.Session.Queues.Commands.ExecuteAsync(QueueCommand.Transact([.. nacks]), limit);
        string[] arguments = [.. command.Split(' '), "--join", live.Nodes[0].Address];

        var shown = (await Ww.RunUnderAsync(["bash", "-c", "TERM=dumb script -qec \"${*@Q}\" /dev/null < /dev/null", "bash"], arguments))
            .Succeeded()
            .Output;

        Assert.Contains("title", shown, StringComparison.Ordinal);
        Assert.DoesNotContain(shown.Replace("\r\n", "", StringComparison.Ordinal), static one => char.IsControl(one) && one != '\t');
        Assert.Equal(printsBytes, (await Ww.RunAsync(arguments)).Succeeded().Output.Contains(Text, StringComparison.Ordinal));
    }
}
