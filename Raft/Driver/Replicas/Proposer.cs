using Wetware.Core;
using Wetware.Raft.Driver.Wire;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>
/// Takes this member's requests to the leader, and recognizes them when they are applied. It repeats a request until that happens, and yet
/// no request is applied twice. Requests take effect in the order of their arrival.
/// </summary>
/// <remarks>
/// Requests are numbered, and sent for one term. Only the leader of that term accepts them, and each number only once, in order
/// (<see cref="ProposalIntake"/>). So a repetition within the term is harmless. Across terms, the log decides. Request 7 is sent in term 3,
/// and the leader fails. This member goes on applying entries, and reaches one of term 4 without having met request 7. Terms never
/// decrease along a log, so request 7 can no longer appear, and is sent again for term 4.
/// </remarks>
internal sealed class Proposer(ulong run, RawNode node, Peers peers, ProposalIntake intake, int batchBytes)
{
    private Queue<IRequest> _waiting = new();

    // Invariant: the sent requests have consecutive numbers from _oldest on, and all were sent for _term.
    private Queue<IRequest> _sent = new();
    private ulong _oldest = 1;
    private Term _term;
    private long _sentBytes;
    private int _silentTicks;

    // The pause doubles with each repetition, or the copies would clog a slow link.
    private int _retryTicks = DriverLimits.RetryTicks;

    // The frame that is being filled for the leader; null between two calls.
    private FieldWriter? _frame;

    public bool IsIdle => _waiting.Count == 0 && _sent.Count == 0;

    /// <summary>Whether <see cref="Send"/> would take a request.</summary>
    public bool HasWork => _waiting.Count > 0 && _sentBytes < DriverLimits.WindowBytesMax && CanSend;

    private bool CanSend =>
        node.SoftState.Leader != NodeId.None && node.ConfState.Contains(node.Id) && (_sent.Count == 0 || _term == node.HardState.Term);

    public void Add(IRequest request) => _waiting.Enqueue(request);

    /// <summary>Sends the waiting requests, as far as there is a leader and room in the window.</summary>
    public void Send()
    {
        if (!HasWork)
        {
            return;
        }

        _term = node.HardState.Term;
        while (_sentBytes < DriverLimits.WindowBytesMax && _waiting.TryDequeue(out var request))
        {
            if (!request.TryMarkSent())
            {
                request.Forget();
                continue;
            }

            Write(request, _oldest + (ulong)_sent.Count);
            _sent.Enqueue(request);
            _sentBytes += BytesOf(request);
        }

        EndFrame();
    }

    public void Tick()
    {
        while (_waiting.TryPeek(out var request) && request.IsAbandoned)
        {
            _waiting.Dequeue().Forget();
        }

        while (_sent.TryPeek(out var request) && request.IsAbandoned)
        {
            TakeOldest().Forget();
        }

        if (_sent.Count == 0)
        {
            NoteProgress();
        }
        else if (++_silentTicks >= _retryTicks && CanSend)
        {
            SendAgain();
        }
    }

    /// <summary>Returns the request that an applied entry carries; null if it is not from this life, or its caller has given up.</summary>
    public IRequest? Take(in EntryHeader header)
    {
        if (header.Run != run || header.Sequence < _oldest)
        {
            return null;
        }

        Invariant.Check(header.Sequence == _oldest);
        NoteProgress();
        return TakeOldest();
    }

    /// <summary>Called before an entry is applied. Requests of an earlier term have missed the log, and wait for the next leader.</summary>
    public void Reach(Term applied)
    {
        if (applied <= _term || _sent.Count == 0)
        {
            return;
        }

        foreach (var request in _sent)
        {
            request.MarkUnsent();
        }

        _oldest += (ulong)_sent.Count;
        _sentBytes = 0;
        while (_waiting.TryDequeue(out var later))
        {
            _sent.Enqueue(later);
        }

        (_waiting, _sent) = (_sent, _waiting);
    }

    /// <summary>Called when a leader's snapshot replaces entries that this member has not applied. They may include its requests.</summary>
    public void Skip(Term snapshot)
    {
        if (snapshot >= _term)
        {
            FailSent("this member has fallen behind, and has received a snapshot in place of the entries");
        }
    }

    public void Stop(string reason)
    {
        FailSent(reason);
        while (_waiting.TryDequeue(out var request))
        {
            request.Fail(FailureReason.Unavailable, $"the request was dropped: {reason}");
        }
    }

    private static int BytesOf(IRequest request) => EntryHeader.Bytes + request.Payload.Length;

    private void FailSent(string reason)
    {
        while (_sent.Count > 0)
        {
            TakeOldest().Fail(FailureReason.OutcomeUnknown, $"the request may or may not take effect: {reason}");
        }
    }

    private IRequest TakeOldest()
    {
        var request = _sent.Dequeue();
        _oldest++;
        _sentBytes -= BytesOf(request);
        return request;
    }

    private void NoteProgress() => (_silentTicks, _retryTicks) = (0, DriverLimits.RetryTicks);

    private void SendAgain()
    {
        _silentTicks = 0;
        _retryTicks = Math.Min(2 * _retryTicks, DriverLimits.SilenceTicks);
        var sequence = _oldest;
        foreach (var request in _sent)
        {
            Write(request, sequence++);
        }

        EndFrame();
    }

    private void Write(IRequest request, ulong sequence)
    {
        if (_frame?.Written.Length + BytesOf(request) > batchBytes)
        {
            EndFrame();
        }

        _frame ??= peers.Begin(FrameKind.Proposals, node.SoftState.Leader).Number(_term.Value).Number(run).Number(_oldest);
        var entry = _frame.Reserve(BytesOf(request));
        new EntryHeader(request.Kind, run, sequence).Write(entry);
        request.Payload.CopyTo(entry[EntryHeader.Bytes..]);
    }

    private void EndFrame()
    {
        if (_frame is null)
        {
            return;
        }

        if (node.SoftState.Leader == node.Id)
        {
            _ = Frame.Open(Frame.Seal(_frame), out var fields);
            intake.Accept(node.Id, ref fields);
        }
        else
        {
            peers.Send(node.SoftState.Leader);
        }

        _frame = null;
    }
}
