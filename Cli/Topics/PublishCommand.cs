using System.CommandLine;
using System.Text;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;

namespace Wetware.Cli.Topics;

/// <summary><c>ww publish</c>: publishes to a topic.</summary>
internal static class PublishCommand
{
    public static Command Create()
    {
        var topic = Topic();
        var message = new Argument<string?>("message")
        {
            Description = "The message. [default: standard input]",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var lines = new Option<bool>("--lines") { Description = "Publish each line of standard input as a separate message." };
        var command = new Command("publish", "Publish a message to a topic. Each subscriber on any node receives it at most once.")
        {
            topic,
            message,
            lines,
        };
        command.Aliases.Add("pub");
        var connect = ConnectOptions.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetValue(lines) && result.GetValue(message) is not null)
            {
                result.AddError("--lines reads standard input, so it excludes a message.");
            }
        });
        var line = ResultLine.ByFlag(command);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var name = parsed.GetValue(topic)!;
                var published = await RunAsync(
                        connect.Read(parsed),
                        name,
                        parsed.GetValue(message),
                        parsed.GetValue(lines),
                        cancellationToken
                    )
                    .ConfigureAwait(false);
                line.Print(parsed, new { topic = name, published });
            }
        );
        return command;
    }

    internal static Argument<string> Topic() => new("topic") { Description = "The topic: 1 to 255 bytes without control characters." };

    /// <returns>The number of messages.</returns>
    private static async Task<long> RunAsync(
        Connector connector,
        string topic,
        string? message,
        bool lines,
        CancellationToken cancellationToken
    )
    {
        await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
        if (lines)
        {
            var count = 0L;
            await foreach (var line in InputLines.ReadAsync(cancellationToken).SelectMany(static arrived => arrived).ConfigureAwait(false))
            {
                await PublishAsync(connector, client, topic, line, cancellationToken).ConfigureAwait(false);
                count++;
            }

            return count;
        }

        await PublishAsync(
                connector,
                client,
                topic,
                message is null
                    ? await StandardInput.ReadAllAsync(cancellationToken).ConfigureAwait(false)
                    : Encoding.UTF8.GetBytes(message),
                cancellationToken
            )
            .ConfigureAwait(false);
        return 1;
    }

    private static Task<bool> PublishAsync(
        Connector connector,
        WetwareClient client,
        string topic,
        byte[] message,
        CancellationToken cancellationToken
    ) =>
        RequestTimeout.WithinAsync(
            connector.Timeout,
            async stop =>
            {
                await client.Session.Topics.PublishAsync(topic, message, stop).ConfigureAwait(false);
                return true;
            },
            cancellationToken
        );
}
