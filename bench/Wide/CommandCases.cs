using System.Security.Cryptography;
using Wetware.Bench.Start;
using Wetware.Tooling.Processes;

namespace Wetware.Bench.Wide;

/// <summary>The command <c>ww</c>. Each time includes the start of its process. A blob's items are its mebibytes.</summary>
internal sealed class CommandCases(WideLab lab, TemporaryFolder folder)
{
    private const string Status = "ww status";
    private const string Publish = "ww queue pub";
    private const string Copy = "hash, copy and sync a file";
    private const int Lines = 100_000;
    private const int Mebibytes = 200;

    public IEnumerable<WideCase> All() =>
        [
            new(Status, null, () => RepeatAsync("status")),
            new("ww kv put", Status, () => RepeatAsync("kv", "put", "key", "value")),
            new("ww run", Status, () => RepeatAsync("run", Write(ServiceCases.EmptyProgram))),
            new(Publish, QueueCases.Publish, () => lab.WithQueueAsync(default, queue => FeedAsync(Lines, "queue", "pub", queue.Name))),
            new("ww queue sub", Publish, () =>
                lab.DrainAsync(new(Lines), (queue, count) => ReadAsync(count, "queue", "sub", queue.Name, "-n", $"{count}"))
            ),
            new("ww queue peek", Publish, () =>
                lab.DrainAsync(new(Lines), (queue, count) => ReadAsync(count, "queue", "peek", queue.Name), onlyReads: true)
            ),
            new("ww kv ls", Publish, ListAsync),
            new("ww channel send", Publish, () => PassAsync(timesSend: true)),
            new("ww channel recv", Publish, () => PassAsync(timesSend: false)),
            new("ww pub", Publish, () => FeedAsync(Lines / 2, "pub", "news", "--lines")),
            new(Copy, null, CopyAsync),
            new("ww blob put", Copy, () => StoreAsync(timesPut: true)),
            new("ww blob get", Copy, () => StoreAsync(timesPut: false)),
        ];

    private async Task<ChildExit> RunAsync(string[] arguments, byte[]? input = null)
    {
        var start = ChildProcess.Describe(WwProgram.Built, [.. arguments, "--join", lab.Nodes.Addresses[0]], Pipes.All);
        var exit = await Task.Run(() => ChildProcess.Run(start, input), lab.Stop);
        WideLab.Require(exit.Code == 0, $"ww {string.Join(' ', arguments)} succeeds: {exit.Error}");
        return exit;
    }

    private Task<WideResult> RepeatAsync(params string[] arguments) => lab.LoopAsync(1, async _ => await RunAsync(arguments));

    private Task<WideResult> FeedAsync(int lines, params string[] arguments)
    {
        var count = lab.Scaled(lines);
        byte[] input = [.. Enumerable.Repeat<byte[]>([.. lab.Small, (byte)'\n'], count).SelectMany(static line => line)];
        return lab.TimeAsync(count, () => RunAsync(arguments, input));
    }

    private async Task ReadAsync(int lines, params string[] arguments) =>
        WideLab.Require((await RunAsync(arguments)).Bytes.Count((byte)'\n') >= lines, "each item is printed");

    private async Task<WideResult> ListAsync()
    {
        var count = lab.Scaled(Lines);
        var prefix = await lab.PutKeysAsync(count);
        return await lab.TimeAsync(count, () => ReadAsync(count, "kv", "ls", prefix));
    }

    private async Task<WideResult> PassAsync(bool timesSend)
    {
        const int Values = 40_000;
        var path = $"/{lab.Nodes.Addresses[0].Split("/p2p/")[1]}/{lab.NewName()}";
        using var channel = await lab.Session.Channels.MakeAtAsync(path, Values, cancellationToken: lab.Stop);
        var sent = await FeedAsync(Values, "channel", "send", path, "--lines");
        var count = lab.Scaled(Values);
        var received = await lab.TimeAsync(count, () => ReadAsync(count, "channel", "recv", path, "-n", $"{count}"));
        return timesSend ? sent : received;
    }

    private Task<WideResult> CopyAsync()
    {
        var content = NewContent();
        return lab.TimeAsync(content.Length >> 20, () => Task.Run(Store, lab.Stop));

        void Store()
        {
            using var file = new FileStream(folder.Take(), FileMode.Create, FileAccess.Write, FileShare.None, 0, FileOptions.DeleteOnClose);
            file.Write(content);
            file.Write(SHA256.HashData(content));
            file.Flush(flushToDisk: true);
        }
    }

    private async Task<WideResult> StoreAsync(bool timesPut)
    {
        var content = NewContent();
        var (source, target, id) = (Write(content), folder.Take(), "");
        var put = await lab.TimeAsync(content.Length >> 20, async () => id = (await RunAsync(["blob", "put", source])).Output.Trim());
        var got = await lab.TimeAsync(content.Length >> 20, () => RunAsync(["blob", "get", id, "-o", target]));
        WideLab.Require((await File.ReadAllBytesAsync(target, lab.Stop)).SequenceEqual(content), "the blob comes back whole");
        await RunAsync(["blob", "rm", id]);
        File.Delete(source);
        File.Delete(target);
        return timesPut ? put : got;
    }

    private byte[] NewContent() => RandomNumberGenerator.GetBytes(lab.Scaled(Mebibytes) << 20);

    private string Write(byte[] content)
    {
        var path = folder.Take();
        File.WriteAllBytes(path, content);
        return path;
    }
}
