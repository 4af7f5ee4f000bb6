namespace Wetware.Linearizability.Fuzzing;

/// <summary>Runs each client as a task.</summary>
internal sealed class TaskRunner<TSystem, TInput, TOutput>(
    Func<Task<TSystem>> create,
    Func<TSystem, TInput, Task<TOutput>> execute,
    FuzzOptions options,
    CancellationToken cancellationToken
) : IProgramRunner<TInput, TOutput>
{
    public int Runs => 20;

    public async Task<Execution<TInput, TOutput>[]> RunAsync(ConcurrentProgram<TInput> program, int count)
    {
        var execution = new Execution<TInput, TOutput>(program, options);
        var run = Task.Run(() => RunAsync(execution), cancellationToken);
        try
        {
            await run.WaitAsync(options.RunTimeout, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException timeout) when (run.Exception?.InnerException != timeout)
        {
            execution.HasHung = true;
        }

        return [execution];
    }

    private async Task RunAsync(Execution<TInput, TOutput> execution)
    {
        var system = await create().ConfigureAwait(false);
        try
        {
            await execution.RunAsync(0, system, execute).ConfigureAwait(false);
            var clients = Enumerable.Range(1, execution.LastPart - 1);
            await Task.WhenAll(clients.Select(part => Task.Run(() => execution.RunAsync(part, system, execute), cancellationToken)))
                .ConfigureAwait(false);
            await execution.RunAsync(execution.LastPart, system, execute).ConfigureAwait(false);
        }
        finally
        {
            if (system is IAsyncDisposable disposable)
            {
                await disposable.DisposeAsync().ConfigureAwait(false);
            }
            else
            {
                (system as IDisposable)?.Dispose();
            }
        }
    }
}
