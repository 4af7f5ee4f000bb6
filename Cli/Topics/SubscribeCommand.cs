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
        var name = PublishCommand.Topic();
        var hex = new Option<bool>("--hex") { Description = "Print messages in hexadecimal." };
        var count = new Option<ulong>("--count", "-n")
        {
            Description = "Stop after this many messages. [default: when interrupted]",
            HelpName = "messages",
        };
        var json = SharedOptions.Json();
        var command = new Command("subscribe", "Print the messages that are published to a topic from now on, one per line.")
        {
            name,
            hex,
            count,
            json,
        };
        command.Aliases.Add("sub");
        return ConnectOptions.ConnectedWithExitCode(command, async (parsed, client, timeout, cancellationToken) =>
        {
            var (topic, seen) = (parsed.GetValue(name)!, 0ul);
            Task? hint = null;
            return await Failover.RunAsync(client, PrintAsync, cancellationToken).ConfigureAwait(false);

            async Task<int> PrintAsync()
            {
                using var subscription = await RequestTimeout
                    .WithinAsync(timeout, stop => client.Session.Topics.SubscribeAsync(topic, Room, stop), cancellationToken)
                    .ConfigureAwait(false);
                await Console.Error.WriteLineAsync($"ww: subscribed to {topic}", CancellationToken.None).ConfigureAwait(false);
                // Messages must not wait for the look-up.
                hint ??= QueueHint.WarnAsync(client.Session, topic, "sub", cancellationToken);
                await foreach (var message in subscription.ReadAsync(cancellationToken).ConfigureAwait(false))
                {
                    if (message.Lost > 0)
                    {
                        await Console
                            .Error.WriteLineAsync($"ww: {message.Lost} messages arrived too fast and were dropped", CancellationToken.None)
                            .ConfigureAwait(false);
                    }

                    var text = parsed.GetValue(hex)
                        ? Convert.ToHexStringLower(message.Data.Span)
                        : Encoding.UTF8.GetString(message.Data.Span);
                    ProgramOutput.WriteLine(
                        parsed.GetValue(json)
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
                    if (++seen == parsed.GetValue(count))
                    {
                        return ExitCode.Success;
                    }
                }

                throw new WetwareException("the node has ended the subscription");
            }
        });
    }
}
