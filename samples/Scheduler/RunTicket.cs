namespace Wetware.Samples.Scheduler;

/// <summary>An entry in the queue of runs: one run of one task.</summary>
/// <param name="Task">The id of the task.</param>
/// <param name="Number">The number of the run. The first is 1.</param>
/// <param name="Submission">The random id of the task's submission. It tells the task from a later one with the same id.</param>
internal sealed record RunTicket(string Task, int Number, string Submission);
