using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Wetware.Bench.Brokers;
using Wetware.Bench.Start;
using Wetware.Client;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using Wetware.Tooling;

namespace Wetware.Bench.Queue;

/// <summary>
/// Fills a queue of real nodes with default options, kills and restarts them, and works the messages off. Fails if one is missing, wrong
/// or delivered twice.
/// </summary>
internal sealed class BacklogBench(int messages, CancellationToken stop) : IDisposable
{
    private const int Batch = 250;
    private const int Callers = 4;
    private const int Tenths = 10;
    private const int PayloadBytes = 1000;

    private readonly TemporaryFolder _folder = new();
    private readonly List<(string Folder, string Address)> _places = [];
    private readonly List<Child> _nodes = [];
    private readonly bool[] _seen = new bool[messages / (Tenths * Callers * Batch) * Tenths * Callers * Batch];
    private int _published;

    private long DiskBytes =>
        _places.Max(static place => Directory.EnumerateFiles(place.Folder, "*", SearchOption.AllDirectories).Sum(BytesOf));

    public static Command Command()
    {
        var messages = new CountOption("--messages", 1_000_000, $"Messages of {PayloadBytes} bytes.", min: Tenths * Callers * Batch);
        var nodes = new CountOption("--nodes", 3, "Nodes, each of which stores all messages.", min: 1);
        var joins = new Option<bool>("--join") { Description = "Lets one more node join the full cluster, and stops it then." };
        var command = new Command("backlog", "A queue that does not fit in memory: memory, rates, restart and disk.")
        {
            messages,
            nodes,
            joins,
        };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                using var bench = new BacklogBench(parsed.GetValue(messages), cancellationToken);
                await bench.FillAsync(parsed.GetValue(nodes));
                await bench.RestartAsync(parsed.GetValue(joins));
                return await bench.DrainAsync() ? 0 : 1;
            }
        );
        return command;
    }

    public void Dispose()
    {
        _nodes.ForEach(static node => node.Dispose());
        _folder.Dispose();
    }

    private static void Print(FormattableString line) => Console.WriteLine(line.ToString(CultureInfo.InvariantCulture));

    private static long BytesOf(string path) => new FileInfo(path) is { Exists: true } file ? file.Length : 0;

    private Task<WetwareClient> ConnectAsync() =>
        WetwareClient.ConnectAsync([.. _places.Select(static place => place.Address)], WetwareClientOptions.Default, stop);

    /// <summary>Starts a node, and waits until it says that it is ready.</summary>
    private async Task StartAsync((string Folder, string Address) place)
    {
        string[] join = place == _places[0] ? [] : ["--join", _places[0].Address];
        var node = new WwProgram(WwProgram.Built).Start(["start", "--listen", place.Address, "--data-folder", place.Folder, .. join]);
        _nodes.Add(node);
        while (await node.LineAsync(stop) != "ready") { }
    }

    private async Task AddAsync()
    {
        _places.Add((_folder.Take(), $"/ip4/127.0.0.1/tcp/{Servers.FreePorts(1)[0]}"));
        await StartAsync(_places[^1]);
        await using var client = await ConnectAsync();
        while (
            (await client.Session.Members.ListAsync(stop)).Count(static member => member.Role == MemberRole.Voter)
            < _places.Count - 1 + (_places.Count % 2)
        )
        {
            await Task.Delay(50, stop);
        }
    }

    private async Task FillAsync(int nodes)
    {
        while (_places.Count < nodes)
        {
            await AddAsync();
        }

        await using var client = await ConnectAsync();
        var queue = await client.Session.Queues.OpenAsync("backlog", cancellationToken: stop);
        var rates = new List<long>();
        while (rates.Count < Tenths)
        {
            var watch = Stopwatch.StartNew();
            await Task.WhenAll(Enumerable.Range(0, Callers).Select(_ => PublishAsync(client, queue.Id)));
            rates.Add((long)(_seen.Length / watch.Elapsed.TotalSeconds / Tenths));
        }

        Print($"publish: {string.Join(", ", rates)} messages/s in each tenth");
        Report("filled");
    }

    private async Task PublishAsync(WetwareClient client, QueueId queue)
    {
        var payloads = Enumerable.Range(0, Batch).Select(static _ => new byte[PayloadBytes]).ToList();
        var command = QueueCommand.Transact([.. payloads.Select(payload => QueueOperation.Enqueue(queue, payload))]);
        for (var i = 0; i < _seen.Length / (Tenths * Callers * Batch); i++)
        {
            payloads.ForEach(payload => BitConverter.TryWriteBytes(payload, Interlocked.Increment(ref _published) - 1));
            await client.Session.Queues.Commands.ExecuteAsync(command, stop);
        }
    }

    private async Task RestartAsync(bool joins)
    {
        _nodes.ForEach(static node => node.Dispose());
        _nodes.Clear();
        var watch = Stopwatch.StartNew();
        await Task.WhenAll(_places.Select(StartAsync));
        var processor = _nodes.Max(static node => node.Usage.Processor.TotalSeconds);
        Print($"restart: all were ready {watch.Elapsed.TotalSeconds:0.0} s after SIGKILL, with {processor:0.0} s of processor time each");
        Report("restarted");
        if (joins)
        {
            watch.Restart();
            await AddAsync();
            Print($"join: {(double)_seen.Length * PayloadBytes / (1 << 20) / watch.Elapsed.TotalSeconds:0} MiB/s");
            Report("joined");
            // Remove the new node again, because its next snapshot would need disk space for another copy of the messages.
            _nodes[^1].Dispose();
            Directory.Delete(_places[^1].Folder, recursive: true);
            _nodes.RemoveAt(_nodes.Count - 1);
            _places.RemoveAt(_places.Count - 1);
        }
    }

    private async Task<bool> DrainAsync()
    {
        await using var client = await ConnectAsync();
        var queue = await client.Session.Queues.OpenAsync("backlog", cancellationToken: stop);
        var watch = Stopwatch.StartNew();
        var consuming = Task.WhenAll(Enumerable.Range(0, Callers).Select(_ => ConsumeAsync(client, queue.Id)));
        while (await Task.WhenAny(consuming, Task.Delay(TimeSpan.FromSeconds(20), stop)) != consuming)
        {
            Report($"{(await queue.StatsAsync(stop)).Acked} acked after {(int)watch.Elapsed.TotalSeconds} s");
        }

        var counts = await consuming;
        Print($"lease and ack: {_seen.Length / watch.Elapsed.TotalSeconds:0} messages/s");
        Report("drained");
        const long emptyBytes = 160 << 20;
        for (watch.Restart(); DiskBytes > emptyBytes && watch.Elapsed < TimeSpan.FromMinutes(1); )
        {
            await Task.Delay(TimeSpan.FromSeconds(1), stop);
        }

        Report($"{(int)watch.Elapsed.TotalSeconds} s later");
        var isRight = counts.Sum() == _seen.Length && !_seen.Contains(false);
        Print($"{(isRight ? "each message arrived once" : "WRONG RESULT")}");
        return isRight;
    }

    private async Task<int> ConsumeAsync(WetwareClient client, QueueId queue)
    {
        var (commands, count) = (client.Session.Queues.Commands, 0);
        while ((await commands.ExecuteAsync(QueueCommand.Lease(queue, Batch, 600_000), stop)).Messages is { Count: > 0 } leased)
        {
            foreach (var message in leased)
            {
                _seen[BitConverter.ToInt32(message.Payload.Span)] = message.Payload.Length == PayloadBytes;
            }

            count += leased.Count;
            await commands.ExecuteAsync(QueueCommand.Transact([.. leased.Select(one => QueueOperation.Ack(queue, one.Token))]), stop);
        }

        return count;
    }

    private void Report(string when)
    {
        var (memory, peak) = (_nodes.Max(static node => node.Usage.ResidentBytes), _nodes.Max(static node => node.PeakResidentBytes));
        Print($"{when}: a node has up to {memory >> 20} MiB of memory (peak {peak >> 20}) and {DiskBytes >> 20} MiB of files");
    }
}
