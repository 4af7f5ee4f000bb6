using System.CommandLine;
using System.Text;
using System.Text.Json;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;

namespace Wetware.Cli.Anchors;

/// <summary>
/// <c>ww channel</c>: creates channels at anchors (named slots in a node's memory), sends to them and receives from them.
/// </summary>
internal static class ChannelCommand
{
    /// <summary>A call offers further values up to this size. Those that the channel's buffer does not take are sent again.</summary>
    private const int OfferedBytesMax = 64 << 10;

    public static Command Create()
    {
        var command = new Command(
            "channel",
            "Pass values from senders to receivers, in order and each to exactly one, through a channel at an "
                + "anchor such as /<node>/some/name."
        )
        {
            Make(),
            Send(),
            Receive(),
            Close(),
        };
        command.Aliases.Add("chan");
        return command;
    }

    private static Command Make()
    {
        var path = Path();
        var items = new Option<int>("--buffer")
        {
            Description = "Values that can wait in the channel, at most 65536. With 0, every send waits for a receiver.",
            HelpName = "values",
        };
        var bytes = new Option<long>("--bytes")
        {
            Description = "Bytes that can wait in the channel, including 256 for each value. [default: 16MiB]",
            HelpName = "bytes",
        };
        var command = new Command(
            "make",
            "Create a channel on the node at the start of the path, and store it at the path. 'ww anchor rm' removes it."
        )
        {
            path,
            items,
            bytes,
        };
        var line = ResultLine.ByFlag(command);
        command.Validators.Add(result => NotNegative(result, items.Name, result.GetValue(items)));
        command.Validators.Add(result => NotNegative(result, bytes.Name, result.GetValue(bytes)));
        return ConnectOptions.Connected(command, async (parsed, client, timeout, cancellationToken) =>
        {
            using var made = await RequestTimeout
                .WithinAsync(
                    timeout,
                    stop =>
                        client.Session.Channels.MakeAtAsync(parsed.GetValue(path)!, parsed.GetValue(items), parsed.GetValue(bytes), stop),
                    cancellationToken
                )
                .ConfigureAwait(false);
            line.Print(parsed, new { path = parsed.GetValue(path) });
        });
    }

    private static Command Send()
    {
        var path = Path();
        var value = new Argument<string?>("value")
        {
            Description = "The value. [default: standard input]",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var lines = new Option<bool>("--lines") { Description = "Send each line of standard input as a separate value." };
        var wait = Wait("Stop after this time without room or a receiver. [default: when interrupted]");
        var command = new Command("send", "Send a value. Returns when a receiver has it, or when it is in the channel's buffer.")
        {
            path,
            value,
            lines,
            wait,
        };
        var line = ResultLine.ByFlag(command);
        command.Validators.Add(result =>
        {
            if (result.GetValue(lines) && result.GetValue(value) is not null)
            {
                result.AddError("--lines reads standard input, so it excludes a value.");
            }
        });
        return ConnectOptions.Connected(command, async (parsed, client, timeout, cancellationToken) =>
        {
            using var channel = await OpenAsync(client, parsed.GetValue(path)!, timeout, cancellationToken).ConfigureAwait(false);
            var sent = 0L;
            await foreach (var values in InputLines.BatchesAsync(parsed.GetValue(value), parsed.GetValue(lines), cancellationToken))
            {
                await SendAsync(channel, [.. values], parsed.GetValue(wait), cancellationToken).ConfigureAwait(false);
                sent += values.Count;
            }

            line.Print(parsed, new { path = parsed.GetValue(path), sent });
        });
    }

    /// <summary>Each call offers twice as many values as the last one has sent. With one call at a time, a failure leaves no gap.</summary>
    private static async Task SendAsync(RemoteChannel channel, byte[][] values, double? seconds, CancellationToken cancellationToken)
    {
        var count = 1;
        for (var rest = values.AsMemory(); !rest.IsEmpty; rest = rest[count..])
        {
            var offered = rest[..CountOffered(rest.Span, 2 * count)];
            count = await WaitAsync(
                    seconds,
                    "there was no receiver and no room",
                    stop => channel.SendLeadingAsync(offered, stop),
                    cancellationToken
                )
                .ConfigureAwait(false);
        }
    }

    private static int CountOffered(ReadOnlySpan<byte[]> values, int most)
    {
        var count = 1;
        for (var room = OfferedBytesMax; count < Math.Min(most, values.Length) && values[count].Length < room; count++)
        {
            room -= values[count].Length + sizeof(ulong);
        }

        return count;
    }

    private static Command Receive()
    {
        var path = Path();
        var count = new Option<ulong>("--count", "-n")
        {
            Description = "Stop after this many values; 0 reads until the channel is closed and empty.",
            HelpName = "values",
            DefaultValueFactory = _ => 1,
        };
        var hex = new Option<bool>("--hex") { Description = "Print values in hexadecimal." };
        var json = SharedOptions.Json();
        var wait = Wait("Stop after this time without a value. [default: when interrupted]");
        var command = new Command("recv", "Receive the oldest value, and print it in a line. Waits until there is one.")
        {
            path,
            count,
            hex,
            json,
            wait,
        };
        return ConnectOptions.Connected(command, async (parsed, client, timeout, cancellationToken) =>
        {
            using var channel = await OpenAsync(client, parsed.GetValue(path)!, timeout, cancellationToken).ConfigureAwait(false);
            var wanted = parsed.GetValue(count);
            for (var seen = 0ul; wanted == 0 || seen < wanted; )
            {
                try
                {
                    var most = (uint)Math.Min(wanted == 0 ? ulong.MaxValue : wanted - seen, uint.MaxValue);
                    var items = await WaitAsync(
                            parsed.GetValue(wait),
                            "nothing was sent",
                            stop => channel.ReceiveSomeAsync(most, stop),
                            cancellationToken
                        )
                        .ConfigureAwait(false);
                    foreach (var item in items)
                    {
                        using (item)
                        {
                            Print(item, parsed.GetValue(hex), parsed.GetValue(json));
                        }
                    }

                    seen += (ulong)items.Count;
                }
                catch (RemoteChannelClosedException) when (wanted == 0)
                {
                    return;
                }
            }
        });
    }

    private static Command Close()
    {
        var path = Path();
        var command = new Command("close", "Close a channel for new values. Values in its buffer can still be received.") { path };
        var line = ResultLine.ByFlag(command);
        return ConnectOptions.Connected(command, async (parsed, client, timeout, cancellationToken) =>
        {
            using var channel = await OpenAsync(client, parsed.GetValue(path)!, timeout, cancellationToken).ConfigureAwait(false);
            await RequestTimeout.WithinAsync(timeout, channel.CloseAsync, cancellationToken).ConfigureAwait(false);
            line.Print(parsed, new { path = parsed.GetValue(path), closed = true });
        });
    }

    private static void Print(ChannelItem item, bool hex, bool json)
    {
        var kind = item.Capability is null ? AnchorKind.Data : AnchorKind.Capability;
        if (kind == AnchorKind.Data && !hex && !json)
        {
            ProgramOutput.WriteLine(item.Data.Span);
            return;
        }

        var text =
            kind == AnchorKind.Capability ? null
            : hex ? Convert.ToHexStringLower(item.Data.Span)
            : Encoding.UTF8.GetString(item.Data.Span);
        ProgramOutput.WriteLine(json ? JsonSerializer.Serialize(new { kind = kind.ToString(), value = text }) : text ?? $"<{kind}>");
    }

    private static void NotNegative(System.CommandLine.Parsing.CommandResult result, string name, long value)
    {
        if (value < 0)
        {
            result.AddError($"{name} must not be negative, such as {value}.");
        }
    }

    private static Argument<string> Path() =>
        new("path") { Description = "The anchor of the channel, such as /<node>/some/name, with a node's name or peer id from 'ww ls'." };

    private static Option<double?> Wait(string description)
    {
        var option = Durations.Seconds("--wait", description);
        option.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<double?>() is { } seconds and not (> 0 and < 86_400))
            {
                result.AddError($"--wait must be between 0 and 86400 seconds, not '{seconds}'.");
            }
        });
        return option;
    }

    private static async Task<T> WaitAsync<T>(
        double? seconds,
        string late,
        Func<CancellationToken, Task<T>> call,
        CancellationToken cancellationToken
    )
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        if (seconds is { } some)
        {
            limit.CancelAfter(TimeSpan.FromSeconds(some));
        }

        try
        {
            return await call(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new CommandException($"{late} within {seconds:0.###} s");
        }
    }

    private static Task<RemoteChannel> OpenAsync(WetwareClient client, string path, TimeSpan timeout, CancellationToken stop) =>
        RequestTimeout.WithinAsync(timeout, limit => client.Session.Channels.OpenAsync(path, limit), stop);
}
