using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.AspNetCore.Requests;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>Keeps the log lines of the last hour. Safe for concurrent use.</summary>
/// <param name="clock">Provides the timestamps of the lines.</param>
/// <param name="categories">
/// The prefix of the logger categories that are kept, so that an embedding application's own log is left out.
/// </param>
internal sealed class RecentLog(TimeProvider clock, string categories) : ILoggerProvider, ILogger
{
    private readonly Queue<Line> _lines = new();
    private readonly Lock _lock = new();
    private long _count;

    /// <summary>The lines, the newest first.</summary>
    public IReadOnlyList<Line> Read()
    {
        var oldest = clock.GetUtcNow().AddHours(-1);
        lock (_lock)
        {
            return [.. _lines.Where(line => line.Time >= oldest).Reverse()];
        }
    }

    public ILogger CreateLogger(string categoryName) =>
        categoryName.StartsWith(categories, StringComparison.Ordinal) ? this : NullLogger.Instance;

    public bool IsEnabled(LogLevel logLevel) => true;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    )
    {
        var text = formatter(state, exception) + (exception is null ? "" : ": " + exception.Message);
        lock (_lock)
        {
            if (_lines.Count == HttpLimits.LogLinesMax)
            {
                _lines.Dequeue();
            }

            _lines.Enqueue(new Line(++_count, clock.GetUtcNow(), logLevel, text[..Math.Min(text.Length, HttpLimits.LogLineCharsMax)]));
        }
    }

    public void Dispose() { }

    public sealed record Line(long Number, DateTimeOffset Time, LogLevel Level, string Text);
}
