namespace Wetware.Linearizability.Fuzzing;

/// <summary>
/// The history of one run on real threads. Each call has a preallocated slot, so that recording neither locks nor allocates, which would
/// hide races.
/// </summary>
internal sealed class Execution<TInput, TOutput>
{
    private const long NotInvoked = -1;

    private readonly Operation<TInput, TOutput>[] _operations;
    private readonly int[] _starts;
    private readonly Func<Exception, CallOutcome?>? _outcomeOf;
    private long _clock;

    public Execution(ConcurrentProgram<TInput> program, FuzzOptions options)
    {
        var parts = program.Parts;
        (_operations, _starts, _outcomeOf) = (new Operation<TInput, TOutput>[program.Count], new int[parts.Length + 1], options.OutcomeOf);
        for (var (part, at) = (0, 0); part < parts.Length; _starts[++part] = at)
        {
            foreach (var call in parts[part])
            {
                _operations[at++] = new(
                    part > program.Clients.Length ? 0 : Math.Max(0, part - 1),
                    call,
                    default,
                    NotInvoked,
                    long.MaxValue,
                    CallOutcome.Unknown
                );
            }
        }
    }

    /// <summary>The number of the part that runs last. Part 0 runs first, and those between are the clients.</summary>
    public int LastPart => _starts.Length - 2;

    /// <summary>A call that threw an unexpected exception, and that exception.</summary>
    public Tuple<TInput, Exception>? Bug { get; private set; }

    /// <summary>What the check after all calls has thrown.</summary>
    public Exception? BrokenInvariant { get; private set; }

    public bool HasHung { get; set; }

    /// <summary>
    /// The history at the moment when the run was abandoned, before its remaining calls were interrupted; null if it was not abandoned.
    /// </summary>
    public Operation<TInput, TOutput>[]? Abandoned { get; set; }

    /// <summary>A logical clock, which advances with each invocation and return.</summary>
    public long Clock => Volatile.Read(ref _clock);

    public Operation<TInput, TOutput>[] History =>
        Abandoned ?? [.. _operations.Where(static one => one.Invoked != NotInvoked).OrderBy(static one => one.Invoked)];

    public void Run<TSystem>(int part, TSystem system, Func<TSystem, TInput, TOutput> execute)
    {
        for (var at = _starts[part]; at < _starts[part + 1] && Bug is null && Abandoned is null; at++)
        {
            try
            {
                Return(at, execute(system, Invoke(at)));
            }
            catch (Exception failure)
            {
                Throw(at, failure);
            }
        }
    }

    public void Check<TSystem>(TSystem system, Action<TSystem>? check)
    {
        try
        {
            check?.Invoke(system);
        }
        catch (Exception failure)
        {
            BrokenInvariant = Abandoned is null ? failure : null;
        }
    }

    private TInput Invoke(int at)
    {
        var input = _operations[at].Input;
        _operations[at] = _operations[at] with { Invoked = Interlocked.Increment(ref _clock) };
        return input;
    }

    private void Return(int at, TOutput? output, CallOutcome outcome = CallOutcome.Known) =>
        _operations[at] = _operations[at] with { Returned = Interlocked.Increment(ref _clock), Output = output, Outcome = outcome };

    private void Throw(int at, Exception failure)
    {
        if (_outcomeOf?.Invoke(failure) is { } outcome and not CallOutcome.Known)
        {
            Return(at, default, outcome);
        }
        else if (Abandoned is null)
        {
            Bug ??= new(_operations[at].Input, failure);
        }
    }
}
