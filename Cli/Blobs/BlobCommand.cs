using System.CommandLine;
using System.Text.Json;
using Wetware.Cli.Changes;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;
using Wetware.Core.Multiformats;

namespace Wetware.Cli.Blobs;

/// <summary><c>ww blob</c>: stores and fetches blobs, which are files that are addressed by the hash of their content.</summary>
internal static class BlobCommand
{
    public static Command Create() =>
        new("blob", "Store files by their content. Every node finds them, and 'ww exec' runs them by id.")
        {
            Put(),
            Get(),
            List(),
            Pin(),
            Remove(),
        };

    private static Command Put()
    {
        var file = new Argument<string?>("file")
        {
            Description = "The content. [default: standard input]",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var hash = new Option<string>("--hash") { Description = "The hash function. [default: sha256]" }.AcceptOnlyFromAmong(
            "sha256",
            "blake3"
        );
        var replicas = Replicas("Number of nodes that keep it; 0 only caches it on one.");
        var command = new Command("put", "Store and pin a file, and print its id.") { file, hash, replicas };
        var result = ResultLine.ByFlag(command);
        return ConnectOptions.Connected(command, async (parsed, client, _, stop) =>
        {
            await using var content = StandardInput.Open(parsed.GetValue(file) is { Length: > 0 } path ? path : "-");
            using var progress = new ProgressLine();
            var cid = await Reporting(client, progress, "sent")
                .CacheAsync(content, parsed.GetValue(hash) == "blake3" ? ContentHash.Blake3 : ContentHash.Sha256, stop);
            progress.Clear();
            var copies = parsed.GetValue(replicas) == 0 ? 0 : await PinAsync(client, cid, parsed.GetValue(replicas), stop);
            result.Print(
                parsed,
                new
                {
                    cid = cid.ToString(),
                    replicas = parsed.GetValue(replicas),
                    copies,
                },
                cid.ToString()
            );
        });
    }

    private static Command Get()
    {
        var id = Id();
        var output = new Option<string>("--output", "-o")
        {
            Description = "Write this file. After an interruption, only the missing parts are fetched. [default: standard output]",
            HelpName = "file",
        };
        var command = new Command("get", "Fetch and verify a blob.") { id, output };
        var result = ResultLine.ByFlag(command);
        command.Validators.Add(given =>
        {
            if (result.IsJson(given) && given.GetResult(output) is null)
            {
                given.AddError("--json needs --output, because the blob takes standard output.");
            }
        });
        return ConnectOptions.Connected(command, async (parsed, client, _, stop) =>
        {
            using var progress = new ProgressLine();
            var blobs = Reporting(client, progress, "received");
            if (parsed.GetValue(output) is { Length: > 0 } path)
            {
                await blobs.DownloadAsync(parsed.GetValue(id), path, stop);
                progress.Clear();
                result.Print(
                    parsed,
                    new
                    {
                        cid = parsed.GetValue(id).ToString(),
                        file = path,
                        size = new FileInfo(path).Length,
                    }
                );
                return;
            }

            // Show progress only if the output is redirected. On a terminal, the progress line would erase lines of the content.
            await (Console.IsOutputRedirected ? blobs : client.Session.Blobs).GetAsync(parsed.GetValue(id), new ProgramOutput(), stop);
        });
    }

    private static Command List()
    {
        var json = SharedOptions.Json();
        return ConnectOptions.Connected(new Command("ls", "List the pinned blobs.") { json }, async (parsed, client, timeout, stop) =>
        {
            foreach (var (cid, size, replicas) in await RequestTimeout.WithinAsync(timeout, client.Session.Blobs.ListAsync, stop))
            {
                Console.WriteLine(
                    parsed.GetValue(json)
                        ? JsonSerializer.Serialize(
                            new
                            {
                                cid = cid.ToString(),
                                size,
                                replicas,
                            }
                        )
                        : $"{cid}  {size, 12} bytes  {replicas} replicas"
                );
            }
        });
    }

    private static Command Pin()
    {
        var (id, replicas) = (Id(), Replicas("Number of nodes that keep it."));
        var command = new Command("pin", "Keep a blob on some nodes, and replace lost copies.") { id, replicas };
        var result = ResultLine.ByFlag(command);
        return ConnectOptions.Connected(command, async (parsed, client, _, stop) =>
        {
            var copies = await PinAsync(client, parsed.GetValue(id), parsed.GetValue(replicas), stop);
            result.Print(
                parsed,
                new
                {
                    cid = parsed.GetValue(id).ToString(),
                    replicas = parsed.GetValue(replicas),
                    copies,
                }
            );
        });
    }

    private static Command Remove()
    {
        var id = Id();
        var command = new Command("rm", "Delete a blob from all nodes.") { id };
        var result = ResultLine.ByFlag(command);
        var change = new ChangeOptions(command, result);
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            if (
                !await change.ShowIfDryAsync(
                    parsed,
                    limit => client.Session.DryRun.RemoveBlobAsync(parsed.GetValue(id), limit),
                    timeout,
                    stop
                )
            )
            {
                return;
            }

            if (!await client.Session.Blobs.RemoveAsync(parsed.GetValue(id), stop))
            {
                await Console.Error.WriteLineAsync(
                    $"ww: {parsed.GetValue(id)} was not pinned; any cached copies are deleted",
                    CancellationToken.None
                );
            }

            result.Print(parsed, new { cid = parsed.GetValue(id).ToString(), deleted = true });
        });
    }

    private static BlobClient Reporting(WetwareClient client, ProgressLine progress, string what) =>
        client.Session.Blobs.WithProgress((done, total) => progress.Show(what, done, total));

    /// <returns>The number of copies that exist.</returns>
    private static async Task<int> PinAsync(WetwareClient client, Cid cid, int replicas, CancellationToken stop)
    {
        var holders = await client.Session.Blobs.PinAsync(cid, replicas, stop);
        if (holders < replicas)
        {
            await Console.Error.WriteLineAsync(
                $"ww: {holders} of {replicas} copies exist; the others follow when more nodes have room",
                CancellationToken.None
            );
        }

        return holders;
    }

    private static Option<int> Replicas(string help) =>
        new("--replicas")
        {
            Description = help,
            HelpName = "number",
            DefaultValueFactory = static _ => BlobClient.ReplicasDefault,
        };

    private static Argument<Cid> Id() =>
        new("cid")
        {
            Description = "The id that 'ww blob put' printed.",
            CustomParser = static result =>
            {
                if (!Cid.TryParse(result.Tokens[0].Value, out var cid))
                {
                    result.AddError($"'{result.Tokens[0].Value}' is not the id of a blob; 'ww blob ls' lists them.");
                }

                return cid;
            },
        };
}
