using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Testing.Deterministic.Os;

namespace Wetware.Testing.Deterministic.Scenarios;

/// <summary>Writes the log messages of one simulated host into the run's merged log of all hosts.</summary>
internal sealed class HostLog(Kernel kernel, string host, LogLevel least, bool isOfApplication = false)
    : ILoggerFactory,
        ILoggerProvider,
        ILogger
{
    public ILogger CreateLogger(string categoryName) =>
        RunLog.IsOfApplication(categoryName) ? new HostLog(kernel, host, least, isOfApplication: true) : this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException("a simulated host logs only to the merged log");

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= least;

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
            var cause =
                exception is null ? ""
                : logLevel >= LogLevel.Error && exception is not (IOException or WetwareException) ? $"\n{exception}"
                : $" ({exception.Message})";
            kernel.Write(
                host,
                $"{(logLevel > LogLevel.Information ? $"{logLevel}: " : "")}{formatter(state, exception)}{cause}",
                isOfApplication || logLevel >= LogLevel.Error
            );
        }
    }

    public void Dispose()
    {
        // Nothing to release: the log outlives each process of its host.
    }
}
