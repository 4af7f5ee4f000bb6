using Microsoft.Extensions.Logging;

namespace Wetware.Host.Tests;

/// <summary>A log that keeps its lines.</summary>
internal sealed class LogLines : ILogger
{
    public List<string> Written { get; } = [];

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(LogLevel logLevel, EventId id, TState state, Exception? failure, Func<TState, Exception?, string> text) =>
        Written.Add(text(state, failure));
}
