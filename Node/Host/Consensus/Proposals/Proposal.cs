using System.Threading.Tasks.Sources;
using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.Host.Consensus.Proposals;

/// <summary>
/// A proposal that waits for its outcome. The loop that took it completes it exactly once, and its caller awaits it at most once. It is
/// reused when both have released it.
/// </summary>
internal sealed class Proposal : IValueTaskSource<Outcome>
{
    /// <summary>Proposals that each thread keeps for reuse. Each takes 200 bytes.</summary>
    private const int KeptMax = 1024;

    [ThreadStatic]
    private static Stack<Proposal>? t_idle;

    private readonly Completions? _completions;
    private ManualResetValueTaskSourceCore<Outcome> _core;
    private Outcome _outcome;
    private int _holders;
    private volatile bool _isAwaited;

    /// <param name="payload">The header and the command. The log keeps them.</param>
    /// <param name="header">The header at the start of the payload.</param>
    /// <param name="deadline">When to stop waiting, in milliseconds of the loop's clock.</param>
    public Proposal(Memory<byte> payload, EntryHeader header, long deadline)
        : this(null) => Fill(payload, header, deadline);

    private Proposal(Completions? completions) => _completions = completions;

    public Memory<byte> Payload { get; private set; }

    public EntryHeader Header { get; private set; }

    public long Deadline { get; private set; }

    /// <summary>Its index in the log; zero before it was appended.</summary>
    public LogIndex Index { get; set; }

    public bool IsDone { get; private set; }

    /// <summary>The outcome, once <see cref="IsDone"/> is true. Must be read on the loop.</summary>
    public Outcome Outcome => _outcome;

    /// <summary>Returns an unused object, or creates one.</summary>
    public static Proposal Rent(Completions completions, Memory<byte> payload, EntryHeader header, long deadline)
    {
        if (t_idle is not { } idle || !idle.TryPop(out var proposal) || proposal._completions != completions)
        {
            proposal = new Proposal(completions);
        }

        proposal.Fill(payload, header, deadline);
        return proposal;
    }

    /// <summary>Waits for the outcome. Can be called once.</summary>
    public ValueTask<Outcome> WaitAsync() => new(this, _core.Version);

    /// <summary>Sets the outcome. Further calls have no effect.</summary>
    public void Complete(in Outcome outcome)
    {
        if (IsDone)
        {
            return;
        }

        (_outcome, IsDone) = (outcome, true);
        _completions?.Ended();
        if (_isAwaited && _completions is not null)
        {
            // The waiter continues on another thread, because the loop does not run foreign code.
            _completions.Add(this);
            return;
        }

        _core.RunContinuationsAsynchronously = true;
        _core.SetResult(outcome);
    }

    /// <summary>Continues the waiter on this thread.</summary>
    public void Resume()
    {
        _core.RunContinuationsAsynchronously = false;
        _core.SetResult(_outcome);
    }

    /// <summary>Releases the proposal. The loop and the waiter each call this once.</summary>
    public void Release()
    {
        if (Interlocked.Decrement(ref _holders) != 0 || _completions is null)
        {
            return;
        }

        _core.Reset();
        (Payload, _outcome, IsDone, _isAwaited) = (default, default, false, false);
        var idle = t_idle ??= new();
        if (idle.Count < KeptMax)
        {
            idle.Push(this);
        }
    }

    Outcome IValueTaskSource<Outcome>.GetResult(short token)
    {
        var outcome = _core.GetResult(token);
        Release();
        return outcome;
    }

    ValueTaskSourceStatus IValueTaskSource<Outcome>.GetStatus(short token) => _core.GetStatus(token);

    void IValueTaskSource<Outcome>.OnCompleted(
        Action<object?> continuation,
        object? state,
        short token,
        ValueTaskSourceOnCompletedFlags flags
    )
    {
        _isAwaited = true;
        _core.OnCompleted(continuation, state, token, flags);
    }

    private void Fill(Memory<byte> payload, EntryHeader header, long deadline)
    {
        (Payload, Header, Deadline, Index) = (payload, header, deadline, LogIndex.Zero);
        _holders = 2;
    }
}
