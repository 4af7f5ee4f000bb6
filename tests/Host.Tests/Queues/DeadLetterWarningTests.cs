using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Wetware.Host.Tests.Queues;

/// <summary>A program that opens a queue whose dead letters cannot move is warned in its handle, and its operator in the log.</summary>
public sealed class DeadLetterWarningTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-warnings-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Opening_a_queue_warns_of_each_setting_that_cannot_work_and_of_no_other()
    {
        var stop = TestContext.Current.CancellationToken;
        using var log = new DeadLetterLines();
        await using var node = await WetwareNode.StartAsync(
            WetwareOptions.Default with
            {
                DataFolder = Path.Combine(_folder, "node"),
            },
            log,
            stop
        );
        var queues = node.Session.Queues;
        await queues.OpenAsync("plain", default, stop);
        await queues.OpenAsync("keyed", new(Dedupe: true), stop);

        Assert.Empty((await queues.OpenAsync("sound", new(AttemptsMax: 1) { DeadLetters = "plain" }, stop)).Warnings);
        string[] warnings =
        [
            .. (await queues.OpenAsync("a", new() { DeadLetters = "plain" }, stop)).Warnings,
            .. (await queues.OpenAsync("b", new(AttemptsMax: 1) { DeadLetters = "keyed" }, stop)).Warnings,
            .. (await queues.OpenPartitionedAsync("c", 3, new(AttemptsMax: 1) { DeadLetters = "absent" }, stop)).Partitions[0].Warnings,
        ];

        Assert.Equal(
            [
                "dead letters of queue 'b' cannot move to 'keyed': that queue has deduplication, so they stay where they are",
                "dead letters of queue 'c' cannot move to 'absent': that queue does not exist; until it does, they stay where they are",
            ],
            warnings
        );
        Assert.Equal(warnings, log.Lines.ToArray());
    }

    private sealed class DeadLetterLines : ILoggerFactory, ILogger
    {
        public ConcurrentQueue<string> Lines { get; } = new();

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) { }

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        )
        {
            if (eventId.Name == "DeadLettersCannotMove")
            {
                Lines.Enqueue(formatter(state, exception));
            }
        }

        public void Dispose() { }
    }
}
