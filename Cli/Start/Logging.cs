using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Wetware.Cli.ConsoleIO;

namespace Wetware.Cli.Start;

/// <summary>
/// Logs to standard error, so that programs can read standard output. A stuck reader delays neither the node nor its stop: lines wait in a
/// bounded queue, and the number of dropped ones is logged later.
/// </summary>
internal sealed class Logging : IDisposable
{
    private readonly StandardErrorStream? _error;

    public Logging(LogLevel level, bool json)
    {
        if (!OperatingSystem.IsWindows())
        {
            _error = new StandardErrorStream();
            Console.SetError(new StreamWriter(_error) { AutoFlush = true });
        }

        Factory = LoggerFactory.Create(builder => Configure(builder, level, json));
    }

    public ILoggerFactory Factory { get; }

    public void Dispose()
    {
        if (!OperatingSystem.IsWindows())
        {
            _error!.StopWaiting();
        }

        Factory.Dispose();
    }

    private static void Configure(ILoggingBuilder builder, LogLevel level, bool json)
    {
        builder.SetMinimumLevel(level);
        builder.Services.Configure<ConsoleLoggerOptions>(static options =>
            (options.LogToStandardErrorThreshold, options.QueueFullMode) = (LogLevel.Trace, ConsoleLoggerQueueFullMode.DropWrite)
        );
        if (json)
        {
            builder.AddJsonConsole(options => (options.UseUtcTimestamp, options.TimestampFormat) = (true, "O"));
        }
        else
        {
            builder.AddSimpleConsole(options =>
            {
                options.SingleLine = true;
                options.ColorBehavior = AnsiColors.IsOnForErrors ? LoggerColorBehavior.Enabled : LoggerColorBehavior.Disabled;
                options.TimestampFormat = "HH:mm:ss.fff ";
            });
            builder
                .Services.RemoveAll<ILoggerProvider>()
                .AddSingleton<ConsoleLoggerProvider>()
                .AddSingleton<ILoggerProvider, PrintableLog>();
        }
    }
}
