namespace Wetware.Linearizability.Engine;

/// <summary>Decides the histories of one kind of object in polynomial time.</summary>
internal interface IMonitor<TInput, TOutput>
{
    /// <summary>The verdict; null if the history is not of the form that the monitor decides.</summary>
    Verdict? Check(ReadOnlySpan<Operation<TInput, TOutput>> history);

    /// <summary>The positions of a minimal failing part of a history that the monitor has refused.</summary>
    int[] Minimize(Operation<TInput, TOutput>[] history, Budget budget);
}
