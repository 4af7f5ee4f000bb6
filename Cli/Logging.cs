using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;

namespace Wetware.Cli;

/// <summary>Logs to standard error, so that programs can read standard output.</summary>
internal static class Logging
{
    public static void ToStandardError(ILoggingBuilder builder, LogLevel level, bool json)
    {
        builder.SetMinimumLevel(level);
        builder.Services.Configure<ConsoleLoggerOptions>(options => options.LogToStandardErrorThreshold = LogLevel.Trace);
        if (json)
        {
            builder.AddJsonConsole(options => (options.UseUtcTimestamp, options.TimestampFormat) = (true, "O"));
        }
        else
        {
            builder.AddSimpleConsole(options =>
            {
                options.SingleLine = true;
                options.ColorBehavior = Paint.IsOnForErrors ? LoggerColorBehavior.Enabled : LoggerColorBehavior.Disabled;
                options.TimestampFormat = "HH:mm:ss.fff ";
            });
        }
    }
}
