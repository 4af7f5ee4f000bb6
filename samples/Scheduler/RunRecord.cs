namespace Wetware.Samples.Scheduler;

/// <summary>The result of a run.</summary>
/// <param name="Number">The number of the run. The first is 1.</param>
/// <param name="Attempt">The number of the attempt. The first is 1. It is higher if workers were lost during the run.</param>
/// <param name="Ending">How it ended.</param>
/// <param name="ExitCode">The program's exit code; null if it did not exit by itself.</param>
/// <param name="Reason">Why it did not exit by itself, in one line; empty if it did.</param>
/// <param name="Output">Its standard output.</param>
/// <param name="Error">The start of its standard error.</param>
/// <param name="Worker">The node that ran it.</param>
/// <param name="Began">The start time, from the clock of that node.</param>
/// <param name="Ended">The end time, from the clock of that node.</param>
/// <param name="Result">The return value of the exported function that the task calls; empty if it calls none.</param>
internal sealed record RunRecord(
    int Number,
    uint Attempt,
    RunEnding Ending,
    uint? ExitCode,
    string Reason,
    byte[] Output,
    byte[] Error,
    string Worker,
    DateTimeOffset Began,
    DateTimeOffset Ended,
    string Result = ""
);
