using System.CommandLine;
using System.Text;
using System.Text.Json;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Cli.Anchors;

/// <summary>
/// <c>ww anchor</c>: reads and writes anchors, which are named slots in a node's memory that the whole cluster can reach by path.
/// </summary>
internal static class AnchorCommand
{
    public static Command Create() =>
        new("anchor", "Read and write anchors: registers of the nodes, shared by the whole cluster, at paths such as /<node>/some/name.")
        {
            List(),
            Get(),
            Put(),
            Remove(),
        };

    private static Command List()
    {
        var path = new Argument<string>("path")
        {
            Description = "The anchor. [default: the root, whose children are the nodes]",
            DefaultValueFactory = _ => "/",
        };
        var json = SharedOptions.Json();
        var command = new Command("ls", "Print the paths directly below an anchor.") { path, json };
        return Connected(command, async (parsed, anchors, stop) =>
        {
            var above = parsed.GetValue(path)!.TrimEnd('/');
            foreach (var name in await anchors.ListAsync(parsed.GetValue(path)!, stop).ConfigureAwait(false))
            {
                var shown = above.Length == 0 && PeerId.TryParse(name, out var peer) ? NodeName.Of(peer) : name;
                Console.WriteLine(parsed.GetValue(json) ? JsonSerializer.Serialize(new { path = $"{above}/{name}" }) : $"{above}/{shown}");
            }

            return ExitCode.Success;
        });
    }

    private static Command Get()
    {
        var path = Path();
        var json = SharedOptions.Json();
        var command = new Command("get", "Print the value of an anchor. The exit code is 4 if there is none.") { path, json };
        return Connected(command, async (parsed, anchors, stop) =>
        {
            using var value = await anchors.LoadAsync(parsed.GetValue(path)!, stop).ConfigureAwait(false);
            if (parsed.GetValue(json))
            {
                Console.WriteLine(
                    JsonSerializer.Serialize(
                        new
                        {
                            kind = value.Kind.ToString(),
                            version = value.Version,
                            data = value.Kind == AnchorKind.Data ? Encoding.UTF8.GetString(value.Data.Span) : null,
                        }
                    )
                );
            }
            else if (value.Kind == AnchorKind.Empty)
            {
                throw new WetwareException(FailureReason.NotFound, $"{parsed.GetValue(path)} has no value");
            }
            else if (value.Kind == AnchorKind.Data)
            {
                using var output = new ProgramOutput();
                await output.WriteAsync(value.Data, stop).ConfigureAwait(false);
            }
            else
            {
                Console.WriteLine($"<{value.Kind}>");
            }

            return value.Kind == AnchorKind.Empty ? ExitCode.NotFound : ExitCode.Success;
        });
    }

    private static Command Put()
    {
        var path = Path();
        var value = new Argument<string?>("value") { Description = "The data. [default: standard input]", Arity = ArgumentArity.ZeroOrOne };
        var overwrite = new Option<bool>("--overwrite") { Description = "Replace the value if there is one; otherwise the command fails." };
        var command = new Command("put", "Store data in an anchor.") { path, value, overwrite };
        var result = ResultLine.ByFlag(command);
        return Connected(command, async (parsed, anchors, stop) =>
        {
            var data = await StandardInput.ReadUnlessGivenAsync(parsed.GetValue(value), stop).ConfigureAwait(false);
            if (!await anchors.StoreAsync(parsed.GetValue(path)!, data, parsed.GetValue(overwrite), stop).ConfigureAwait(false))
            {
                throw new CommandException($"{parsed.GetValue(path)} already has a value; use --overwrite to replace it");
            }

            result.Print(parsed, new { path = parsed.GetValue(path), size = data.Length });
            return ExitCode.Success;
        });
    }

    private static Command Remove()
    {
        var path = Path();
        var command = new Command("rm", "Remove the value of an anchor.") { path };
        var result = ResultLine.ByFlag(command);
        return Connected(command, async (parsed, anchors, stop) =>
        {
            await anchors.ClearAsync(parsed.GetValue(path)!, stop).ConfigureAwait(false);
            result.Print(parsed, new { path = parsed.GetValue(path), deleted = true });
            return ExitCode.Success;
        });
    }

    private static Argument<string> Path() =>
        new("path") { Description = "Such as /<node>/some/name, with a node's name or peer id from 'ww ls'." };

    /// <summary>Adds the connection options to a command. The timeout limits the whole command, not each request.</summary>
    private static Command Connected(Command command, Func<ParseResult, AnchorClient, CancellationToken, Task<int>> run) =>
        ConnectOptions.ConnectedWithExitCode(command, (parsed, client, timeout, stop) =>
            RequestTimeout.WithinAsync(timeout, limit => run(parsed, client.Session.Anchors, limit), stop)
        );
}
