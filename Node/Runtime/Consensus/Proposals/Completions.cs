using System.Runtime.InteropServices;
using Wetware.Core.Threading;
using Wetware.Host.Platform.Loops;
using Wetware.Rpc;

namespace Wetware.Host.Consensus.Proposals;

/// <summary>
/// Resumes the callers of the proposals that one turn (iteration) of the Raft loop has completed, each as its <see cref="Resumption"/>
/// says. Most are resumed in batches, because a thousand single work items would cost more than the proposals. Filled by the Raft loop.
/// </summary>
/// <param name="guard">
/// Stops the node if resuming a batch throws. After an exception in a batch, its other waiters would never continue.
/// </param>
internal sealed class Completions(Guard guard)
{
    /// <summary>The size of a batch: small enough that a slow waiter delays few others.</summary>
    private const int BatchMax = 32;

    private readonly List<Proposal> _inline = [];
    private Batch? _open;
    private long _endedInTurn;
    private int _queued;
    private Padded _begun;
    private Padded _ended;

    /// <summary>The number of batches that are queued on the thread pool. Their callers may propose again soon.</summary>
    public int Queued => Volatile.Read(ref _queued);

    /// <summary>
    /// Counts another proposal as pending. Returns false, and does not count it, if too many are pending. Safe for concurrent use.
    /// </summary>
    /// <param name="number">A number that no other proposal of this loop has.</param>
    public bool TryBegin(out ulong number)
    {
        var begun = Interlocked.Increment(ref _begun.Value);
        number = (ulong)begun;
        if (begun - Volatile.Read(ref _ended.Value) <= Limits.ProposalsPendingMax)
        {
            return true;
        }

        Interlocked.Increment(ref _ended.Value);
        return false;
    }

    /// <summary>
    /// Called when a proposal has its outcome. It still counts as pending until the end of the turn, so that the shared counter is written
    /// only once.
    /// </summary>
    public void Ended() => _endedInTurn++;

    /// <summary>Stops counting a proposal that the Raft loop will never see. Safe for concurrent use.</summary>
    public void Withdrawn() => Interlocked.Increment(ref _ended.Value);

    public void Add(Proposal proposal, Resumption resumption)
    {
        if (resumption == Resumption.Inline)
        {
            _inline.Add(proposal);
        }
        else if (resumption == Resumption.Alone)
        {
            proposal.ResumeOnPool();
        }
        else if ((_open ??= Pool<Batch>.Rent()).Add(proposal))
        {
            Resume();
        }
    }

    /// <summary>Called at the end of a turn. Resumes the callers that still wait.</summary>
    public void Flush()
    {
        if (_endedInTurn > 0)
        {
            Interlocked.Add(ref _ended.Value, _endedInTurn);
            _endedInTurn = 0;
        }

        Resume();
        if (_inline.Count > 0)
        {
            // Batch the answers, so that those to one client are sent together.
            using var answers = AnswerBatch.Begin();
            _inline.ForEach(static proposal => proposal.Resume());
            _inline.Clear();
        }
    }

    private void Resume()
    {
        if (_open is { } full)
        {
            _open = null;
            full.Of = this;
            full.Guard = guard;
            Interlocked.Increment(ref _queued);
            Guard.Queue(full);
        }
    }

    /// <summary>A counter with its own cache line, because all proposing threads use it.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 2 * CacheLine)]
    private struct Padded
    {
        private const int CacheLine = 64;

        [FieldOffset(CacheLine)]
        public long Value;
    }

    private sealed class Batch : IWorkItem
    {
        private readonly Proposal[] _proposals = new Proposal[BatchMax];
        private int _count;

        /// <summary>The object that has queued this batch on the thread pool; null once the batch runs.</summary>
        public Completions? Of { get; set; }

        public Guard Guard { get; set; } = Guard.Unowned;

        public bool Add(Proposal proposal)
        {
            _proposals[_count++] = proposal;
            return _count == BatchMax;
        }

        public void Run()
        {
            Interlocked.Decrement(ref Of!._queued);
            Of = null;
            Turns.Leave();
            using (AnswerBatch.Begin())
            {
                foreach (var proposal in _proposals.AsSpan(0, _count))
                {
                    proposal.Resume();
                }
            }

            Turns.Return();
            Array.Clear(_proposals);
            _count = 0;
            Guard = Guard.Unowned;
            Pool<Batch>.Return(this);
        }
    }
}
