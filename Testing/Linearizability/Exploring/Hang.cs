using Wetware.Linearizability.Hooks;
using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Weaving;

namespace Wetware.Linearizability.Exploring;

/// <summary>Describes a run that cannot end: the states of its threads, captured before the scheduler aborts them.</summary>
/// <param name="threads">The scheduler's threads.</param>
/// <param name="steps">The number of steps without progress, for a livelock; null if all threads are blocked.</param>
/// <param name="hasModel">Whether the user has given a model; false for a scenario, and for a class that is its own model.</param>
internal sealed class Hang(List<ControlledThread> threads, long? steps, bool hasModel)
{
    public string Headline { get; } =
        (
            steps is not null ? $"livelock: no call has returned in {steps} steps (StepsMax)"
            : threads.Exists(thread => OwnerOf(thread.Resource, threads) is not null) ? "deadlock: all threads wait"
            : "deadlock or lost wake-up: all threads wait"
        ) + (hasModel ? ", and the model does not allow that" : "");

    /// <summary>Each thread that has not ended, and what it is doing.</summary>
    public (ControlledThread Thread, string State)[] Threads { get; } =
    [
        .. threads
            .Where(static thread => thread is { HasStarted: true, HasEnded: false })
            .OrderBy(static thread => thread.Id)
            .Select(thread => (thread, StateOf(thread, threads))),
    ];

    /// <summary>Whether one of the waits can end after all, because something outside the scheduler has fulfilled its condition.</summary>
    public bool HasResolved => steps is null && Array.Exists(Threads, static one => one.Thread.Until?.Invoke() == true);

    private static ControlledThread? OwnerOf(object? resource, List<ControlledThread> all) =>
        all.Find(other => other.Locks.Exists(held => held == resource));

    private static string StateOf(ControlledThread thread, List<ControlledThread> all) =>
        thread.Resource switch
        {
            null => thread.Until is null ? "spins" : "sleeps",
            MonitorHooks.PulseWait => "waits for Monitor.Pulse",
            Task or Task[] => "waits for a task",
            var gate when OwnerOf(gate, all) is { } owner =>
                $"waits for a lock that {owner.Name} {(owner.HasEnded ? "has never released" : "holds")}",
            var other => $"waits for a {Site.Plain(other.GetType().Name)}",
        };
}
