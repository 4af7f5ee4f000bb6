using FsCheck;
using Wetware.Linearizability.Fuzzing;

namespace Wetware.Linearizability;

/// <summary>
/// Generates concurrent programs, runs them on a real object, and checks each history against a model. A failure is shrunk and thrown, so
/// it works in any test framework. A seed decides the programs, but not how the system schedules their threads. To replay the schedule too,
/// use <see cref="Explorer"/>. But only the fuzzer's freely running threads show what the processor reorders or tears, and can
/// call an external service.
/// </summary>
public static class Fuzzer
{
    /// <summary>Tests an object with synchronous calls. Each client has a thread, and all start at the same moment.</summary>
    /// <param name="model">What the object does when one thread uses it.</param>
    /// <param name="calls">Generates and shrinks the calls.</param>
    /// <param name="create">Creates an object in the initial state, for one run. It is disposed afterwards if it is disposable.</param>
    /// <param name="execute">Makes a call and returns its output.</param>
    /// <param name="options">The number and the size of the programs.</param>
    /// <param name="cancellationToken">Cancels the test.</param>
    /// <exception cref="LinearizabilityException">
    /// A history is not linearizable or is undecided, a call throws or hangs, or calls overlap in too few runs.
    /// </exception>
    public static void Fuzz<TState, TInput, TOutput, TSystem>(
        this Model<TState, TInput, TOutput> model,
        Arbitrary<TInput> calls,
        Func<TSystem> create,
        Func<TSystem, TInput, TOutput> execute,
        FuzzOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(create);
        ArgumentNullException.ThrowIfNull(execute);
        Run(model, calls, create, execute, static system => (system as IDisposable)?.Dispose(), options, cancellationToken);
    }

    /// <summary>Tests an object or a service with asynchronous calls. Each client starts its calls on a thread of its own.</summary>
    /// <inheritdoc cref="Fuzz"/>
    public static Task FuzzAsync<TState, TInput, TOutput, TSystem>(
        this Model<TState, TInput, TOutput> model,
        Arbitrary<TInput> calls,
        Func<Task<TSystem>> create,
        Func<TSystem, TInput, Task<TOutput>> execute,
        FuzzOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(create);
        ArgumentNullException.ThrowIfNull(execute);
        return OnOwnThread(
            () =>
                Run(
                    model,
                    calls,
                    () => create().GetAwaiter().GetResult(),
                    (system, call) => execute(system, call).GetAwaiter().GetResult(),
                    Dispose,
                    options,
                    cancellationToken
                ),
            cancellationToken
        );
    }

    private static void Dispose<TSystem>(TSystem system)
    {
        if (system is IAsyncDisposable disposable)
        {
            disposable.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }
        else
        {
            (system as IDisposable)?.Dispose();
        }
    }

    /// <summary>Runs a test on its own thread, because it blocks for seconds, which a thread of the pool should not do.</summary>
    internal static Task<FuzzSummary> OnOwnThread(Func<FuzzSummary> test, CancellationToken cancellationToken) =>
        Task.Factory.StartNew(test, cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static FuzzSummary Run<TState, TInput, TOutput, TSystem>(
        Model<TState, TInput, TOutput> model,
        Arbitrary<TInput> calls,
        Func<TSystem> create,
        Func<TSystem, TInput, TOutput> execute,
        Action<TSystem> dispose,
        FuzzOptions? options,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(model);
        ArgumentNullException.ThrowIfNull(calls);
        options ??= FuzzOptions.Default;
        using var runner = new ThreadRunner<TSystem, TInput, TOutput>(create, execute, dispose, options, cancellationToken);
        var judge = new Judge<TState, TInput, TOutput>(model, options.Check, cancellationToken);
        var programs = new ProgramSource<TState, TInput, TOutput>(model, calls.Generator, options.ClientsMax, options.CallsMax);
        var summary = new Campaign<TInput, TOutput, TSystem>(
            judge,
            programs.Draw,
            calls.Shrinker,
            runner,
            options,
            cancellationToken
        ).Run();
        options.OnPassed?.Invoke(summary);
        return summary;
    }
}
