using Wetware.Client;
using Wetware.Host.Platform.Loops;

namespace Wetware.Host.Modules;

/// <summary>The modules of one run of a node. They start in their order, and stop in reverse. One that fails does not affect the others.</summary>
internal sealed class ModuleSet(JobSupervisor jobs) : IAsyncDisposable
{
    private readonly List<ModuleInstance> _instances = [];
    private readonly Stack<(CancellationTokenSource Stopping, Task Ended)> _running = [];

    public IReadOnlyList<ModuleInstance> Instances => _instances;

    public void Add(ModuleInstance module) => _instances.Add(module);

    public void Start(WetwareSession session)
    {
        foreach (var module in _instances)
        {
            var stopping = new CancellationTokenSource();
            var token = stopping.Token;
            _running.Push(
                (stopping, jobs.WatchAsync(module.Name, Task.Run(() => module.RunAsync(session, token), CancellationToken.None), token))
            );
        }
    }

    /// <summary>Cancels the background work of each module in turn, and waits for it to end.</summary>
    /// <param name="limit">Once it is canceled, the modules are no longer waited for.</param>
    public async Task DrainAsync(CancellationToken limit)
    {
        while (_running.TryPop(out var module))
        {
            await Task.WhenAll(module.Stopping.CancelAsync(), module.Ended)
                .WaitAsync(limit)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var module in Enumerable.Reverse(_instances))
        {
            await jobs.WatchAsync(module.Name, Task.Run(() => module.DisposeAsync().AsTask()), CancellationToken.None)
                .ConfigureAwait(false);
        }
    }
}
