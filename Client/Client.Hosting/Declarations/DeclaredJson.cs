using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Wetware.Client.Serialization;
using Wetware.Client.Serialization.Rule;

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
        return new(problem => MayLoseData(logger, part, problem));
    }

    /// <summary>Adds the types of a queue or of a machine's client to those that <see cref="Checked"/> checks.</summary>
    public static void Declare(IServiceCollection services, string part, Type[] types, Func<PayloadJson, IEnumerable<string>> check)
    {
        services.AddSingleton(new Declared(check));
        StartCheck.Add(services, provider => Report(provider, part, Checked(provider).Review(types)));
    }

    /// <summary>Like <see cref="Of"/>, after a check of all declared types, so that the first error lists all findings.</summary>
    /// <exception cref="InvalidOperationException">The values of a type would not arrive whole.</exception>
    public static PayloadJson Checked(IServiceProvider provider)
    {
        var json = Of(provider);
        TypeRule.Require(provider.GetServices<Declared>().SelectMany(one => one.Check(json)));
        return json;
    }

    /// <summary>Logs the result of <see cref="PayloadJson.Review"/>.</summary>
    public static void Report(IServiceProvider provider, string part, string[] warnings)
    {
        StartCheck.ReportUncheckedFields(provider, part);
        Array.ForEach(warnings, warning => MayLoseData(LoggerOf(provider), part, warning));
    }

    private static PayloadJson SettingsOf(IServiceProvider provider) => provider.GetService<PayloadJson>() ?? PayloadJson.Default;

    private static ILogger LoggerOf(IServiceProvider provider) =>
        provider.GetService<ILoggerFactory>()?.CreateLogger("Wetware") ?? Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance;

    [LoggerMessage(3188, LogLevel.Warning, "{Part} may lose data: {Problem}")]
    private static partial void MayLoseData(ILogger logger, string part, string problem);

    private sealed record Declared(Func<PayloadJson, IEnumerable<string>> Check);
}
