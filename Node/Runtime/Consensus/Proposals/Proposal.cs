using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;

namespace Wetware.Host.Consensus.Proposals;

/// <summary>
/// A proposal that waits for its outcome. The Raft loop that accepted it completes it exactly once, and its caller awaits it at most once.
/// It returns to its pool when the loop and the caller have both released it.
/// </summary>
internal sealed class Proposal : Completion<Outcome>
{
    private Completions? _completions;
    private Recipient _recipient;
    private int _holders;

    /// <summary>Creates an empty proposal. Only the pool calls this.</summary>
    public Proposal() { }

    /// <param name="payload">Room for the header, and the command.</param>
    /// <param name="header">The header of its entry.</param>
    /// <param name="deadline">When to stop waiting, in milliseconds of the Raft loop's clock.</param>
    public Proposal(Memory<byte> payload, EntryHeader header, long deadline) =>
        Fill(payload[Math.Min(payload.Length, EntryHeader.Bytes)..], header, deadline);

    /// <summary>The caller's bytes. The Raft loop copies them into the entry, and must not read them once the outcome is set.</summary>
    public ReadOnlyMemory<byte> Command { get; private set; }

    public EntryHeader Header { get; private set; }

    public long Deadline { get; private set; }

    /// <summary>Its index in the log; zero before it was appended.</summary>
    public LogIndex Index { get; set; }

    /// <summary>The term in which it was appended.</summary>
    public Term Term { get; set; }

    public bool IsDone { get; private set; }

    /// <summary>The outcome, once <see cref="IsDone"/> is true. Must be read on the Raft loop.</summary>
    public Outcome Outcome { get; private set; }

    public static Proposal Rent(
        Completions completions,
        ReadOnlyMemory<byte> command,
        EntryHeader header,
        long deadline,
        Recipient recipient
    )
    {
        var proposal = Pool<Proposal>.Rent();
        proposal._completions = completions;
        proposal._recipient = recipient;
        proposal.Fill(command, header, deadline);
        return proposal;
    }

    /// <summary>
    /// Completes the proposal with the reply of the replicated state. Does nothing if the proposal has already ended, as after a timeout,
    /// because the caller may then be reusing the reply buffer.
    /// </summary>
    public void Commit(LogIndex index, ReadOnlySpan<byte> reply)
    {
        if (!IsDone)
        {
            Complete(Outcome.Committed(index, _recipient.Keep(reply)));
        }
    }

    /// <summary>Sets the outcome. Further calls have no effect. Must be called on the Raft loop.</summary>
    public void Complete(in Outcome outcome)
    {
        if (IsDone)
        {
            return;
        }

        Decide(outcome);
        _completions?.Ended();
        if (IsAwaited && _completions is not null)
        {
            _completions.Add(this, _recipient.Resumption);
        }
        else
        {
            ResumeOnPool();
        }
    }

    /// <summary>Completes and releases a proposal that the Raft loop has never accepted.</summary>
    public void Abort(in Outcome outcome)
    {
        Decide(outcome);
        ResumeOnPool();
        Release();
    }

    /// <summary>Releases the proposal. The Raft loop and the waiter each call this once.</summary>
    public void Release()
    {
        var holders = Interlocked.Decrement(ref _holders);
        Invariant.Check(holders >= 0);
        if (holders == 0 && _completions is not null)
        {
            _completions = null;
            _recipient = default;
            Outcome = default;
            IsDone = false;
            Pool<Proposal>.Return(this);
        }
    }

    protected override void Consumed() => Release();

    private void Decide(in Outcome outcome)
    {
        Outcome = outcome;
        IsDone = true;
        Command = default;
        SetResult(outcome);
    }

    private void Fill(ReadOnlyMemory<byte> command, EntryHeader header, long deadline)
    {
        Command = command;
        Header = header;
        Deadline = deadline;
        Index = LogIndex.Zero;
        _holders = 2;
    }
}
