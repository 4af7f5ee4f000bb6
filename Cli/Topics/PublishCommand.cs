using System.CommandLine;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;

namespace Wetware.Cli.Topics;

/// <summary>
/// <c>ww publish</c>: publishes messages to a topic. Unlike a queue, a topic delivers each message to all its subscribers, at most once.
/// </summary>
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
        var command = new Command(
            "publish",
            "Publish a message to a topic. Each subscriber on any node receives it at most once. See also 'ww queue pub'."
        )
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
                var (connector, name, published) = (connect.Read(parsed), parsed.GetValue(topic)!, 0L);
                await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
                var hint = QueueHint.WarnAsync(client.Session, name, "pub", cancellationToken);
                var values = InputLines.ValuesAsync(parsed.GetValue(message), parsed.GetValue(lines), cancellationToken);
                await foreach (var value in values.ConfigureAwait(false))
                {
                    await RequestTimeout
                        .WithinAsync(connector.Timeout, stop => client.Session.Topics.PublishAsync(name, value, stop), cancellationToken)
                        .ConfigureAwait(false);
                    published++;
                }

                await hint.ConfigureAwait(false);
                line.Print(parsed, new { topic = name, published });
            }
        );
        return command;
    }

    internal static Argument<string> Topic() => new("topic") { Description = "The topic: 1 to 255 bytes without control characters." };
}
