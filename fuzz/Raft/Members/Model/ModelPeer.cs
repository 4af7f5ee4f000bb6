using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Tracking;
using static Wetware.Raft.MessageType;

namespace Wetware.Fuzz.Raft.Members.Model;

/// <summary>The model leader's replication state and flow control for one member.</summary>
internal sealed class ModelPeer(ModelMember member, NodeId id, ulong next)
{
    private readonly List<(ulong Last, ulong Bytes)> _inflight = [];
    private ulong _next = next;
    private ulong _snapshot;
    private ulong _lost;
    private bool _isPaused;

    public ProgressState State { get; set; }

    public ulong Match { get; set; }

    public ulong Round { get; set; }

    public ulong SentCommit { get; set; }

    public bool IsActive { get; set; }

    public bool LacksCommit => SentCommit < Math.Min(Log.Commit, _next - 1);

    public MemberProgress Progress =>
        new(id, new(Match), new(_next), !member.IsVoter(id), IsActive, _isPaused || IsInstalling, IsInstalling, new(_lost));

    private ModelLog Log => member.Log;

    private bool IsInstalling => State == ProgressState.Snapshot;

    private bool IsPipelined => State == ProgressState.Replicate;

    private bool IsWitness => member.Members.Witnesses.Contains(id);

    private bool IsFull =>
        _inflight.Count >= member.Config.InflightMessagesMax
        || (member.Config.InflightBytesMax is > 0 and var bytesMax && (ulong)_inflight.Sum(static sent => (long)sent.Bytes) >= bytesMax);

    /// <summary>Sends the member its next entries or a snapshot, if flow control allows. Returns whether a message was sent.</summary>
    public bool Replicate(bool evenEmpty, bool needsAnswer = false)
    {
        if (_isPaused || IsInstalling)
        {
            return false;
        }

        if (Log.TermAt(_next - 1) is not { } term)
        {
            return IsActive && Log.Snapshot is { } snapshot && Offer(snapshot);
        }

        var entries = IsFull ? [] : Log.Read(_next - 1, IsWitness ? Log.Durable : Log.Last, member.Config.MessageBytesMax);
        if (entries is [] && !evenEmpty)
        {
            return false;
        }

        entries = Array.ConvertAll(entries, entry => IsWitness && entry.Type == EntryType.Normal ? entry with { Data = default } : entry);
        var context = member.Config.QuietCommits && !needsAnswer && entries is [] && IsPipelined && !IsFull ? Message.NoAnswer : 0;
        member.Send(
            id,
            new(MsgApp, _next - 1, term)
            {
                Entries = entries,
                Commit = Log.Commit,
                Hint = _lost,
                Context = context,
            }
        );
        if (IsPipelined && entries.Length > 0)
        {
            _next += (ulong)entries.Length;
            _inflight.Add((_next - 1, ModelLog.PayloadOf(entries)));
        }

        (_isPaused, SentCommit) = (IsPipelined ? IsFull : entries.Length > 0, Log.Commit);
        return true;
    }

    /// <summary>Handles the member's acknowledgement of an index. Returns false if it is outdated or a duplicate.</summary>
    public bool Acknowledge(ulong index)
    {
        IsActive = true;
        if (index < Match || (index == Match && State != ProgressState.Probe))
        {
            return false;
        }

        (Match, _next, _isPaused, _lost) = (index, Math.Max(_next, index + 1), false, index >= _lost ? 0 : _lost);
        _inflight.RemoveAll(sent => sent.Last <= index);
        if (IsInstalling && Match >= Log.Offset)
        {
            Probe(_snapshot);
        }

        if (State == ProgressState.Probe)
        {
            Enter(ProgressState.Replicate, Match);
        }

        return true;
    }

    public void Reject(Packet rejection)
    {
        IsActive = true;
        var hint = Log.LastPossible(rejection.Hint, rejection.LogTerm);
        if (rejection.Context == Message.LostEntries)
        {
            Regress(Log.TermAt(rejection.Hint) == rejection.LogTerm ? rejection.Hint : 0, hint);
        }
        else if (rejection.Context == Message.Unsure || (IsPipelined && rejection.Index > Match))
        {
            EndPipeline();
            Replicate(evenEmpty: true);
        }
        else if (State == ProgressState.Probe && rejection.Index <= Match)
        {
            if (rejection.Index == Match && !_isPaused && Log.TermAt(Match) is { } term)
            {
                member.Send(id, new(MsgApp, Match, term) { Hint = Match });
            }

            _isPaused = true;
        }
        else if (!IsPipelined && rejection.Index == _next - 1)
        {
            _next = Math.Max(Match + 1, Math.Min(rejection.Index, (rejection.LogTerm > 0 ? hint : rejection.Hint) + 1));
            (SentCommit, _isPaused) = (Math.Min(SentCommit, _next - 1), false);
            Replicate(evenEmpty: true);
        }
    }

    public void AnswerHeartbeat()
    {
        (IsActive, _isPaused) = (true, false);
        if (Match < Log.Last || !IsPipelined)
        {
            Replicate(evenEmpty: true, needsAnswer: true);
        }
    }

    public void EndPipeline()
    {
        if (IsPipelined)
        {
            Probe(Match);
        }
    }

    public void EndSnapshot(bool hasFailed)
    {
        if (IsInstalling)
        {
            Probe(hasFailed ? Match : _snapshot);
            _isPaused = true;
        }
    }

    private void Regress(ulong agreed, ulong hint)
    {
        if (!IsInstalling || agreed < Match)
        {
            (_lost, Match) = agreed < Match ? (Math.Max(_lost, Match), agreed) : (_lost, Match);
            Probe(Math.Min(_next - 1, hint));
            Replicate(evenEmpty: true);
        }
    }

    private bool Offer(Snapshot snapshot)
    {
        member.Leading!.NeedsNewerSnapshot = !snapshot.Metadata.ConfState.Contains(id);
        if (!member.Leading.NeedsNewerSnapshot)
        {
            Enter(ProgressState.Snapshot, SentCommit = _snapshot = snapshot.Metadata.Index.Value);
            member.Send(id, new(MsgSnap) { Snapshot = IsWitness ? new(snapshot.Metadata, default) : snapshot });
        }

        return IsInstalling;
    }

    private void Probe(ulong after)
    {
        Enter(ProgressState.Probe, Math.Max(Match, after));
        SentCommit = Math.Min(SentCommit, _next - 1);
    }

    private void Enter(ProgressState state, ulong after)
    {
        (State, _next, _isPaused) = (state, after + 1, false);
        _inflight.Clear();
    }
}
