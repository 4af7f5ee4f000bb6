using Wetware.Core;

namespace Wetware.Fuzz.Raft.Members.Model;

/// <summary>What a member knows about entries and votes that its disk may have lost.</summary>
internal sealed class ModelRestart(ModelMember member, bool asks)
{
    private readonly Dictionary<NodeId, (ulong Term, ulong Index)> _answers = [];
    private bool _isUnconfirmed = asks;
    private bool _hasExpired;
    private int _ticks;

    public (ulong Term, ulong Index) Debt { get; private set; }

    public bool HasAgreed { get; private set; }

    public bool IsAsking => _isUnconfirmed && !_hasExpired;

    public bool IsRepairing => IsDamaged || Debt.Index > 0;

    public bool MayLackVotes => member.Config.SkipsTerms && _isUnconfirmed && (_hasExpired || !HasHeardAll);

    /// <summary>
    /// The term and index of the log's last entry, or of a later entry that the member may have acknowledged and then lost.
    /// </summary>
    public (ulong Term, ulong Index) AcknowledgedEnd =>
        new[] { member.Log.End, Debt, IsDamaged ? (member.Term, member.Config.LostUpTo.Value) : default }.Max();

    private bool IsDamaged => member.Config.LostUpTo.Value > member.Log.Last;

    private bool HasHeardAll => member.Others.Where(member.IsVoter).All(_answers.ContainsKey);

    public bool MayElect((ulong Term, ulong Index) end) =>
        !IsDamaged
        && end.CompareTo(Debt) >= 0
        && (
            !IsAsking
            || (_answers.Values.All(other => end.CompareTo(other) >= 0) && (_ticks >= 2 * member.Config.ElectionTicks || HasHeardAll))
        );

    public void Claim(ulong term, ulong index) => Debt = (term, index).CompareTo(Debt) > 0 ? (term, index) : Debt;

    public void Agree(ulong term, ulong index)
    {
        (Debt, HasAgreed) = ((term, index).CompareTo(Debt) >= 0 ? default : Debt, true);
        _isUnconfirmed &= term != member.Term;
    }

    public void Confirm() => _isUnconfirmed = false;

    public void Note(Packet answer) => _answers[answer.From] = (answer.LogTerm, answer.Index);

    public void WaitForLeader()
    {
        _ticks = 0;
        _answers.Clear();
    }

    public void Tick() => _hasExpired |= ++_ticks >= 10 * member.Config.ElectionTicks;
}
