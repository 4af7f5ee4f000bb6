using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Wetware.Client.Hosting;

/// <summary>
/// A hosted service that does nothing. A host creates all hosted services before it starts any, so this one's factory can check the wiring
/// first.
/// </summary>
internal sealed partial class StartCheck : IHostedService
{
    /// <summary>Registers a check that runs when the host starts. If the check throws, the start fails with that exception.</summary>
    public static void Add(IServiceCollection services, Action<IServiceProvider> check) =>
        services.AddSingleton<IHostedService>(provider =>
        {
            check(provider);
            return new StartCheck();
        });

    /// <summary>Reports something that is probably a mistake, but can be right. It is a warning, unless the host is strict.</summary>
    /// <exception cref="InvalidOperationException">The host has the strict option.</exception>
    public static void Suspect(IServiceProvider provider, string problem)
    {
        if (HostedConnection.StrictOptionOf(provider)())
        {
            throw new InvalidOperationException(problem);
        }

        if (provider.GetService<ILoggerFactory>()?.CreateLogger("Wetware") is { } logger)
        {
            Suspected(logger, problem);
        }
    }

    /// <summary>Reports that Native AOT keeps the checks from seeing the private fields of a part's types.</summary>
    public static void ReportUncheckedFields(IServiceProvider provider, string part)
    {
        if (
            !System.Runtime.CompilerServices.RuntimeFeature.IsDynamicCodeSupported
            && provider.GetService<ILoggerFactory>()?.CreateLogger("Wetware") is { } logger
        )
        {
            FieldsUnchecked(logger, part);
        }
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    [LoggerMessage(
        3189,
        LogLevel.Information,
        "Native AOT hides private fields, so the types of {Part} are fully checked only when the application or its tests run on the JIT"
    )]
    private static partial void FieldsUnchecked(ILogger logger, string part);

    [LoggerMessage(3180, LogLevel.Warning, "{Problem}. With the option Strict, this fails the start")]
    private static partial void Suspected(ILogger logger, string problem);
}
