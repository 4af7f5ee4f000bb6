namespace Wetware.Linearizability.Fuzzing;

/// <summary>Runs programs on the system under test.</summary>
internal interface IProgramRunner<TInput, TOutput>
{
    /// <summary>How often a program runs by default.</summary>
    int Runs { get; }

    /// <summary>Runs a program at least once and at most <paramref name="count"/> times, each time on a new object.</summary>
    Task<Execution<TInput, TOutput>[]> RunAsync(ConcurrentProgram<TInput> program, int count);
}
