using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Membership;
using Wetware.Protocol;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;

namespace Wetware.Fuzz.EndToEnd.Trials.Voters;

/// <summary>The true state of a member, which is also reported to its leader.</summary>
internal sealed record KnownMember(MemberInfo Info, bool IsVoter, string Zone, int Silent, ulong Match, ulong Behind)
{
    public const int GoneTicks = 3;
    public const int DeadTicks = 5;

    public Departure Departure { get; init; }

    public DiskFault Fault { get; init; }

    public bool IsStarved { get; init; }

    public NodeId Id => Info.Node;

    public bool Leads => Id == Self;

    public bool IsGone => Silent >= GoneTicks;

    public bool IsDead => Silent >= DeadTicks;

    public bool IsUp => Leads || (!IsGone && Match > 0);

    public bool IsActive => Silent == 0 && Match > 0;

    public bool IsCaughtUp => IsActive && Behind <= 64;

    public bool Stays => IsUp && Departure == Departure.None;

    public bool IsSpare => !IsVoter && Info.Votes && IsCaughtUp && Stays && Fault != DiskFault.Full;

    public VoterHealth Health =>
        IsGone || Fault != DiskFault.None ? VoterHealth.Unfit
        : Departure != Departure.None ? VoterHealth.Stopping
        : IsStarved ? VoterHealth.Starved
        : VoterHealth.Healthy;

    public bool SharesMachine(KnownMember other) =>
        Id != other.Id && (Info.Peer == other.Info.Peer || Info.Addresses == other.Info.Addresses);

    public override string ToString() => $"{NumberOf(Id)}";
}
