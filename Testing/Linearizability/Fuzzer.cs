using FsCheck;
using Wetware.Linearizability.Fuzzing;

namespace Wetware.Linearizability;

/// <summary>
/// Generates concurrent programs, runs them on a real object, and checks each history against a model. A failure is shrunk and thrown, so
/// it works in any test framework. A seed decides the programs, but not how the system schedules their threads.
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
    /// <exception cref="LinearizabilityException">A history is not linearizable or is undecided, or a call throws or hangs.</exception>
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
        var campaign = new Campaign<TState, TInput, TOutput>(model, calls, options ?? FuzzOptions.Default, cancellationToken);
        using var runner = new ThreadRunner<TSystem, TInput, TOutput>(create, execute, campaign.Options);

        // This runner completes its tasks before it returns them, so nothing blocks here.
        campaign.RunAsync(runner).GetAwaiter().GetResult();
    }

    /// <summary>Tests an object or a service with asynchronous calls. Each client is a task on the thread pool.</summary>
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
        var campaign = new Campaign<TState, TInput, TOutput>(model, calls, options ?? FuzzOptions.Default, cancellationToken);
        return campaign.RunAsync(new TaskRunner<TSystem, TInput, TOutput>(create, execute, campaign.Options, cancellationToken));
    }
}
