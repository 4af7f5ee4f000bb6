using System.CommandLine;
using System.Text;
using System.Text.Json;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Core;

namespace Wetware.Cli.Topics;

/// <summary><c>ww subscribe</c>: prints the messages of a topic.</summary>
internal static class SubscribeCommand
{
    private const int Room = 1_024;

    public static Command Create()
    {
        var topic = PublishCommand.Topic();
        var hex = new Option<bool>("--hex") { Description = "Print messages in hexadecimal." };
        var count = new Option<ulong>("--count", "-n")
        {
            Description = "Stop after this many messages. [default: when interrupted]",
            HelpName = "messages",
        };
        var json = SharedOptions.Json();
        var command = new Command("subscribe", "Print the messages that are published to a topic from now on, one per line.")
        {
            topic,
            hex,
            count,
            json,
        };
        command.Aliases.Add("sub");
        var connect = ConnectOptions.AddTo(command);
        command.SetAction(
            (parsed, cancellationToken) =>
                RunAsync(
                    connect.Read(parsed),
                    parsed.GetValue(topic)!,
                    parsed.GetValue(hex),
                    parsed.GetValue(count),
                    parsed.GetValue(json),
                    cancellationToken
                )
        );
        return command;
    }

    private static async Task<int> RunAsync(
        Connector connector,
        string topic,
        bool hex,
        ulong count,
        bool json,
        CancellationToken cancellationToken
    )
    {
        await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
        var seen = 0ul;
        return await Failover.RunAsync(client, PrintAsync, cancellationToken).ConfigureAwait(false);

        async Task<int> PrintAsync()
        {
            using var subscription = await RequestTimeout
                .WithinAsync(connector.Timeout, stop => client.Session.Topics.SubscribeAsync(topic, Room, stop), cancellationToken)
                .ConfigureAwait(false);
            await Console.Error.WriteLineAsync($"ww: subscribed to {topic}").ConfigureAwait(false);
            await foreach (var message in subscription.ReadAsync(cancellationToken).ConfigureAwait(false))
            {
                if (message.Lost > 0)
                {
                    await Console
                        .Error.WriteLineAsync($"ww: {message.Lost} messages arrived too fast and were dropped")
                        .ConfigureAwait(false);
                }

                var text = hex ? Convert.ToHexStringLower(message.Data.Span) : Encoding.UTF8.GetString(message.Data.Span);
                ProgramOutput.WriteLine(
                    json
                        ? JsonSerializer.Serialize(
                            new
                            {
                                topic,
                                message = text,
                                lost = message.Lost,
                            }
                        )
                        : text
                );
                if (++seen == count)
                {
                    return ExitCode.Success;
                }
            }

            throw new WetwareException("the node has ended the subscription");
        }
    }
}
