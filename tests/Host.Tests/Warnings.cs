using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Wetware.Host.Tests;

/// <summary>The warnings and errors of a node. Safe for concurrent use.</summary>
internal sealed class Warnings : ILoggerFactory, ILogger
{
    public LogLevel Level { get; init; } = LogLevel.Warning;

    public ConcurrentQueue<string> Lines { get; } = new();

    public TaskCompletionSource Unsaved { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) { }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= Level;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    )
    {
        if (IsEnabled(logLevel))
        {
            Lines.Enqueue(formatter(state, exception));
        }

        if (eventId.Name == nameof(Startup.Log.PeersNotSaved))
        {
            Unsaved.TrySetResult();
        }
    }

    public void Dispose() { }
}
