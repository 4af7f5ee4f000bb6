namespace Wetware.Linearizability.Scheduling;

/// <summary>
/// The tasks of one run that the user's code has started and never awaited or stored, so that their exceptions go unseen.
/// </summary>
internal sealed class DiscardedTasks
{
    /// <summary>Tasks that have succeeded are removed from the list each time it has grown by this many entries.</summary>
    private const int SweepPeriod = 1_024;

    private readonly List<(Task Task, string Place)> _tasks = [];
    private int _added;
    private (Exception Failure, Gap Gap)[]? _beforeDisposal;

    /// <summary>The exceptions before <see cref="OnDisposing"/>, without those that only end a wait.</summary>
    public (Exception Failure, Gap Gap)[] Failures =>
        _beforeDisposal
        ??
        [
            .. from one in _tasks
            let failure = FailureOf(one.Task)
            where
                failure is not (null or OperationCanceledException or TimeoutException) && !FailedAssertions.IsAssertion(failure.GetType())
            select (failure, GapOf(one.Task, one.Place) with { Subject = one.Place }),
        ];

    /// <summary>
    /// A gap (a note of unchecked behaviour) for each task that has failed or not ended. A failed assertion is left out, because it is
    /// reported as another kind of gap.
    /// </summary>
    public IEnumerable<Gap> Gaps =>
        from one in _tasks
        where !one.Task.IsCompleted || (FailureOf(one.Task) is { } failure && !FailedAssertions.IsAssertion(failure.GetType()))
        select GapOf(one.Task, one.Place);

    /// <summary>
    /// The first exception of a type that indicates a bug, unless its place is accepted. Other types may be intended: a test's fake service
    /// can throw <see cref="IOException"/> to show that the code under test works without that service.
    /// </summary>
    public (Exception Failure, Gap Gap)? FindBug(AcceptedGaps accepted)
    {
        foreach (var (task, place) in _tasks.Where(static one => IndicatesBug(FailureOf(one.Task)?.GetType())))
        {
            var gap = GapOf(task, place) with { Subject = place };
            if (!accepted.Covers(gap))
            {
                return (FailureOf(task)!, gap);
            }
        }

        return null;
    }

    public static bool IndicatesBug(Type? thrown) =>
        thrown is not null
        && Array.Exists(
            [
                typeof(NullReferenceException),
                typeof(IndexOutOfRangeException),
                typeof(InvalidCastException),
                typeof(KeyNotFoundException),
                typeof(ArithmeticException),
            ],
            thrown.IsAssignableTo
        );

    /// <summary>The test is over, and disposes of its object. That may cut off any work.</summary>
    public void OnDisposing() => _beforeDisposal = Failures;

    public void Add(Task task, string place)
    {
        if (++_added % SweepPeriod == 0)
        {
            _tasks.RemoveAll(static one => one.Task.IsCompleted && !one.Task.IsFaulted);
        }

        _tasks.Add((task, place));
    }

    private static Gap GapOf(Task task, string place) =>
        new(
            GapKinds.UnobservedWork,
            $"the task that nobody awaits at {place} {(FailureOf(task) is { } failure ? $"threw {failure.GetType().Name}" : "had not ended")}"
        );

    private static Exception? FailureOf(Task task) => task.Exception?.GetBaseException();
}
