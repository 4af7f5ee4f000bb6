using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Wetware.Cli.ConsoleIO;

namespace Wetware.Cli.Start;

/// <summary>
/// Escapes the control characters of each line for the console. Clients choose names and errors that the log quotes. This also holds
/// for a redirected log, because somebody reads that on a terminal later.
/// </summary>
internal sealed class PrintableLog(ConsoleLoggerProvider console) : ILoggerProvider
{
    public ILogger CreateLogger(string categoryName) => new Logger(console.CreateLogger(categoryName));

    public void Dispose()
    {
        // The container disposes the console's provider.
    }

    private sealed class Logger(ILogger console) : ILogger
    {
        public bool IsEnabled(LogLevel logLevel) => console.IsEnabled(logLevel);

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
            var text = exception is null ? formatter(state, null) : $"{formatter(state, exception)} {exception}";
            var line = Printable.Of(text.Replace(Environment.NewLine, " ", StringComparison.Ordinal));
            console.Log(logLevel, eventId, line, exception: null, static (line, _) => line);
        }
    }
}
