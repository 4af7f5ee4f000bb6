using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wolverine;
using Wolverine.ErrorHandling;

namespace Wetware.Wolverine.Tests;

/// <summary>A Wolverine application with the handlers and error policies of the tests.</summary>
internal sealed class App(IHost host) : IAsyncDisposable
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);
    private bool _isStopped;

    public IMessageBus Bus => host.MessageBus();

    /// <summary>Without a journal, it only sends.</summary>
    public static async Task<App> StartAsync(Journal? journal, Action<WolverineOptions> configure)
    {
        var host = new HostBuilder()
            .UseWolverine(
                options =>
                {
                    options.ApplicationAssembly = typeof(App).Assembly;
                    options.Discovery.DisableConventionalDiscovery();
                    options.UseRuntimeCompilation();
                    if (journal is not null)
                    {
                        options.Services.AddSingleton(journal);
                        options.Discovery.IncludeType(typeof(NoteHandler));
                    }

                    On(Failure.Requeue).Requeue(3);
                    On(Failure.RetryLater).ScheduleRetry(s_pause, s_pause);
                    On(Failure.RetryNowThenRequeue).RetryOnce().Then.Requeue(3);
                    On(Failure.Pause).Requeue().AndPauseProcessing(s_pause);
                    On(Failure.Fatal).MoveToErrorQueue();
                    configure(options);

                    PolicyExpression On(Failure failure) => options.OnException<PlannedException>(thrown => thrown.Failure == failure);
                },
                ExtensionDiscovery.ManualOnly
            )
            .Build();
        try
        {
            await host.StartAsync();
            return new(host);
        }
        catch
        {
            host.Dispose();
            throw;
        }
    }

    public ValueTask SendAsync(Uri address, Note note, DeliveryOptions? options = null) =>
        Bus.EndpointFor(address).SendAsync(note, options);

    public async ValueTask DisposeAsync()
    {
        if (!_isStopped)
        {
            _isStopped = true;
            await host.StopAsync();
            host.Dispose();
        }
    }
}
