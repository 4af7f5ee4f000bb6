namespace Wetware.Linearizability.Fuzzing;

/// <summary>What the runs of a test tell the generator of its programs.</summary>
internal interface IFeedback<TInput>
{
    /// <summary>Whether the code under test has read the clock.</summary>
    bool ReadsClock { get; }

    /// <summary>The most calls that may fill an object. Within a budget of steps, costly calls make that fewer.</summary>
    int FillCallsMax { get; }

    /// <summary>
    /// Makes the calls with one thread, and chooses a branch of the user's code that they have taken, or that an earlier sequence has.
    /// </summary>
    Boundary<TInput> FindBoundary(TInput[] calls);
}
