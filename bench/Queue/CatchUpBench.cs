using System.CommandLine;
using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Wetware.Bench.Reports;
using Wetware.Bench.Start;
using Wetware.Host;
using Wetware.Measuring.Reports;
using Wetware.Tooling;

namespace Wetware.Bench.Queue;

/// <summary>A follower misses the last tenth of a backlog, and catches up by a snapshot.</summary>
internal static class CatchUpBench
{
    private const int MessageBytes = 4 << 10;
    private const int BatchMessages = 64;
    private const int BatchesPerMebibyte = (1 << 20) / MessageBytes / BatchMessages;

    public static Command Command()
    {
        var size = new CountOption("--mebibytes", 1_000, "The size of the backlog.", min: 100);
        var command = new Command("catch-up", "What a follower receives that has nine tenths of a backlog.") { size };
        return command.WithReport((parsed, stop) => RunAsync(parsed.GetValue(size) * BatchesPerMebibyte, stop));
    }

    private static async Task RunAsync(int batches, CancellationToken stop)
    {
        using var folder = new TemporaryFolder();
        using var transfers = new TransferLog();
        var common = WetwareOptions.Default with { Listen = ["/ip4/127.0.0.1/tcp/0"], SnapshotEntries = 20 };
        var options = new WetwareOptions[3];
        var nodes = new List<WetwareNode>();
        try
        {
            for (var i = 0; i < options.Length; i++)
            {
                var own = common with { DataFolder = folder.Take() };
                own = i == 0 ? own with { FoundAfter = TimeSpan.Zero } : own with { Join = [$"{nodes[0].Addresses[0]}"] };
                nodes.Add(await WetwareNode.StartAsync(own, transfers, stop));
                await nodes[i].WhenReadyAsync(stop);
                options[i] = own with { Listen = [$"{nodes[i].Addresses[0]}".Split("/p2p/")[0]] };
            }

            while ((await nodes[0].Session.StatusAsync(stop))[0].Voters.Length < options.Length)
            {
                await Task.Delay(100, stop);
            }

            await PublishAsync(nodes, batches - (batches / 10), stop);

            // A leader keeps its log for a member that it has heard within a minute. After a restart, it has heard none.
            await StopAsync(nodes);
            nodes.AddRange(await Task.WhenAll(options[..2].Select(own => WetwareNode.StartAsync(own, transfers, stop))));
            await PublishAsync(nodes, batches / 10, stop);

            var (sent, started) = (transfers.NextAsync(), Stopwatch.GetTimestamp());
            nodes.Add(await WetwareNode.StartAsync(options[2], transfers, stop));
            var (bytes, received) = await sent.WaitAsync(TimeSpan.FromMinutes(2), stop);
            await nodes[2].WhenReadyAsync(stop);
            var seconds = Spread.Format(Stopwatch.GetElapsedTime(started).TotalSeconds, " s");
            Console.WriteLine($"Three nodes in one process, and messages of {MessageBytes} bytes. There is one run.\n");
            Table.Print(
                ["snapshot", "received", "share", "from the start until ready"],
                [
                    [$"{bytes >> 20} MiB", $"{received >> 20} MiB", $"{100 * received / bytes} %", seconds],
                ]
            );
        }
        finally
        {
            await StopAsync(nodes);
        }
    }

    private static async Task PublishAsync(List<WetwareNode> nodes, int batches, CancellationToken stop)
    {
        var queue = await nodes[0].Session.Queues.OpenAsync("backlog", default, stop);
        var bytes = new byte[BatchMessages * MessageBytes];
        var messages = Enumerable
            .Range(0, BatchMessages)
            .Select(i => new ReadOnlyMemory<byte>(bytes, i * MessageBytes, MessageBytes))
            .ToArray();
        for (var batch = 0; batch < batches; batch++)
        {
            System.Security.Cryptography.RandomNumberGenerator.Fill(bytes);
            await queue.PublishBatchAsync(messages, cancellationToken: stop);
        }

        // A backup makes a node take a snapshot.
        foreach (var node in nodes)
        {
            using var backup = await node.Session.OpenBackupAsync(0, stop);
            await backup.FinishAsync(stop);
        }
    }

    private static async Task StopAsync(List<WetwareNode> nodes)
    {
        await Task.WhenAll(nodes.Select(static node => node.DisposeAsync().AsTask()));
        nodes.Clear();
    }

    /// <summary>Takes the sizes from the leader's log line about a sent snapshot.</summary>
    private sealed class TransferLog : ILoggerFactory, ILogger
    {
        private volatile TaskCompletionSource<(long, long)>? _next;

        public Task<(long Bytes, long SentBytes)> NextAsync() => (_next = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        )
        {
            if (eventId.Name == "SnapshotSent" && state is IEnumerable<KeyValuePair<string, object>> fields)
            {
                var values = fields.ToDictionary(StringComparer.Ordinal);
                _next?.TrySetResult(((long)values["Bytes"], (long)values["SentBytes"]));
            }
        }

        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Information;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose() => _next?.TrySetCanceled();
    }
}
