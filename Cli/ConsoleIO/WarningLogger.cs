using Microsoft.Extensions.Logging;

namespace Wetware.Cli.ConsoleIO;

/// <summary>
/// Prints warnings as lines on standard error. It starts faster than the console logger, which matters for short commands.
/// </summary>
internal sealed class WarningLogger : ILoggerFactory, ILogger
{
    public ILogger CreateLogger(string categoryName) => this;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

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
            Console.Error.WriteLine("ww: " + Printable.Of(formatter(state, exception)));
        }
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
        // Standard error flushes itself.
    }
}
