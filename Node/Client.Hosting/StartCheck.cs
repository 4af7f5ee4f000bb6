using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Wetware.Client.Hosting;

/// <summary>
/// A hosted service that does nothing. A host creates all hosted services before it starts any, so this one's factory can check the wiring
/// first.
/// </summary>
internal sealed class StartCheck : IHostedService
{
    /// <summary>Registers a check that runs when the host starts. If the check throws, the start fails with that exception.</summary>
    public static void Add(IServiceCollection services, Action<IServiceProvider> check) =>
        services.AddSingleton<IHostedService>(provider =>
        {
            check(provider);
            return new StartCheck();
        });

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
