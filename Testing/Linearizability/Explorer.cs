using FsCheck;
using Wetware.Linearizability.Exploring;
using Wetware.Linearizability.Fuzzing;
using Wetware.Linearizability.Hooks;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability;

/// <summary>
/// Tests an object under controlled schedules. Its code and its libraries are rewritten and loaded again, with a possible thread switch
/// before each access to shared memory. Only one thread runs at a time, in virtual time. A seed decides the programs (the generated
/// concurrent calls) and the schedules (the interleavings of the threads), so it replays a failure exactly. The functions that you pass run
/// on copies of what they capture.
/// </summary>
public static class Explorer
{
    /// <summary>Tests an object with synchronous calls.</summary>
    /// <param name="model">What the object does when one thread uses it.</param>
    /// <param name="calls">Generates and shrinks the calls.</param>
    /// <param name="create">Creates an object in the initial state, for one run. It is disposed afterwards if it is disposable.</param>
    /// <param name="execute">Makes a call and returns its output.</param>
    /// <param name="options">The number and the size of the programs.</param>
    /// <param name="cancellationToken">Cancels the test.</param>
    /// <exception cref="LinearizabilityException">A history is not linearizable, a call throws or never returns, or nothing was checked.</exception>
    /// <exception cref="NotSupportedException">The object waits for something that no schedule controls, such as a socket.</exception>
    public static FuzzSummary Explore<TState, TInput, TOutput, TSystem>(
        this Model<TState, TInput, TOutput> model,
        Arbitrary<TInput> calls,
        Func<TSystem> create,
        Func<TSystem, TInput, TOutput> execute,
        ExploreOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(create);
        ArgumentNullException.ThrowIfNull(execute);
        return Run(
            model,
            calls,
            new(execute, () => create(), (system, input) => execute((TSystem)system!, (TInput)input!)),
            options,
            cancellationToken
        );
    }

    /// <summary>Tests an object with asynchronous calls. Its tasks, continuations and timers are scheduled like threads.</summary>
    /// <inheritdoc cref="Explore"/>
    public static Task<FuzzSummary> ExploreAsync<TState, TInput, TOutput, TSystem>(
        this Model<TState, TInput, TOutput> model,
        Arbitrary<TInput> calls,
        Func<Task<TSystem>> create,
        Func<TSystem, TInput, Task<TOutput>> execute,
        ExploreOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(create);
        ArgumentNullException.ThrowIfNull(execute);
        var subject = SubjectOf(create, execute);
        return Fuzzer.OnOwnThread(() => Run(model, calls, subject, options, cancellationToken), cancellationToken);
    }

    /// <summary>Tests code without a model. That code starts its own tasks or threads, and throws if something is wrong.</summary>
    /// <param name="scenario">
    /// The code. It runs once for each schedule: up to <c>Programs</c> times <c>Schedules</c> of the options.
    /// </param>
    /// <param name="options">The number of schedules.</param>
    /// <param name="cancellationToken">Cancels the test.</param>
    /// <exception cref="LinearizabilityException">The scenario throws or never ends.</exception>
    /// <exception cref="NotSupportedException">The scenario waits for something that no schedule controls, such as a socket.</exception>
    public static FuzzSummary ExploreScenario(
        Func<Task> scenario,
        ExploreOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(scenario);
        var subject = new Subject(
            scenario,
            static () => null,
            (_, _) =>
            {
                try
                {
                    TaskHooks.Ended(scenario()).GetAwaiter().GetResult();
                    return "ok";
                }
                catch (Exception thrown) when (FailedAssertions.IsPass(thrown))
                {
                    return "ok";
                }
            }
        );
        options ??= ExploreOptions.Default;
        using var runner = new ProgramRunner<string, string>(
            _ => new Judge<int, string, string>(
                Model.Create(0, static (int state, string _) => (state, "ok")),
                CheckOptions.Default,
                cancellationToken
            ),
            subject,
            options,
            cancellationToken
        )
        {
            IsScenario = true,
        };
        return new Exploration<string, string>(runner, options)
            .Run(static (_, _) => new(["scenario"], [], []), shrinker: null)
            .RequireCoverage(0, "");
    }

    private static Subject SubjectOf<TSystem, TInput, TOutput>(Func<Task<TSystem>> create, Func<TSystem, TInput, Task<TOutput>> execute) =>
        new(
            execute,
            () => TaskHooks.Ended(create()).GetAwaiter().GetResult(),
            (system, input) => TaskHooks.Ended(execute((TSystem)system!, (TInput)input!)).GetAwaiter().GetResult()
        );

    private static FuzzSummary Run<TState, TInput, TOutput>(
        Model<TState, TInput, TOutput> model,
        Arbitrary<TInput> calls,
        Subject subject,
        ExploreOptions? options,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(model);
        ArgumentNullException.ThrowIfNull(calls);
        options ??= ExploreOptions.Default;
        var programs = new ProgramSource<TState, TInput, TOutput>(model, calls.Generator, options.ClientsMax, options.CallsMax);
        using var runner = new ProgramRunner<TInput, TOutput>(
            _ => new Judge<TState, TInput, TOutput>(model, options.Check, cancellationToken),
            subject,
            options,
            cancellationToken
        );
        return new Exploration<TInput, TOutput>(runner, options)
            .Run(
                (random, number) =>
                    options.ExplicitPrograms is null
                        ? programs.DrawGuided(random, number, runner)
                        : programs.DrawVaried(random, number, options.FillCallsMax),
                calls.Shrinker
            )
            .RequireCoverage(options.ClientsMax > 1 ? 1 : 0, "the calls touch no shared memory in code that can be rewritten");
    }
}
