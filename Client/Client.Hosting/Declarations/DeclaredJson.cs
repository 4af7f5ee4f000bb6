using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Wetware.Client.Serialization;

namespace Wetware.Client.Hosting;

/// <summary>The JSON of a host's declared queues and machines, and the reports about what their values lose.</summary>
internal sealed partial class DeclaredJson(PayloadJson json)
{
    private PayloadJson Json => json;

    /// <summary>Makes <see cref="Of"/> include the converters and subclasses among the services.</summary>
    public static void AddTo(IServiceCollection services) =>
        services.TryAddSingleton(static provider =>
        {
            var all = provider.GetServices<JsonRegistrations>().ToArray();
            var registered = new JsonRegistrations(
                [.. all.SelectMany(static one => one.Converters)],
                [.. all.SelectMany(static one => one.Subclasses)]
            );
            return new DeclaredJson(SettingsOf(provider).With(registered));
        });

    public static PayloadJson Of(IServiceProvider provider) => provider.GetService<DeclaredJson>()?.Json ?? SettingsOf(provider);

    /// <summary>Returns the log of a queue or a machine, such as "queue 'orders'".</summary>
    public static LossLog LogOf(IServiceProvider provider, string part)
    {
        var logger = LoggerOf(provider);
        return new(problem => MayLoseData(logger, part, problem), HostedConnection.StrictOptionOf(provider));
    }

    /// <summary>Logs what the declarations show. A risk fails the start of a strict host.</summary>
    public static void Report(IServiceProvider provider, string part, TypeReport report)
    {
        StartCheck.ReportUncheckedFields(provider, part);
        Array.ForEach(report.Risks, risk => StartCheck.Suspect(provider, $"{part} may lose data: {risk}"));
        Array.ForEach(report.Warnings, warning => MayLoseData(LoggerOf(provider), part, warning));
        if (report.NotPlain.Length > 0)
        {
            var (logger, types) = (LoggerOf(provider), string.Join(", ", report.NotPlain));
            NotPlain(logger, part, types);
        }
    }

    private static PayloadJson SettingsOf(IServiceProvider provider) => provider.GetService<PayloadJson>() ?? PayloadJson.Default;

    private static ILogger LoggerOf(IServiceProvider provider) =>
        provider.GetService<ILoggerFactory>()?.CreateLogger("Wetware") ?? Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance;

    [LoggerMessage(3188, LogLevel.Warning, "{Part} may lose data: {Problem}")]
    private static partial void MayLoseData(ILogger logger, string part, string problem);

    [LoggerMessage(
        3187,
        LogLevel.Information,
        "{Part} has types that are not plain data, so their values are read back and compared: {Types}"
    )]
    private static partial void NotPlain(ILogger logger, string part, string types);
}
