using Wetware.Host.Admission;
using Wetware.Host.Services.Digests;
using Wetware.Host.Services.Upgrades;

namespace Wetware.Host.Services.Members;

/// <summary>What the <see cref="ConsensusServer"/> of each peer passes its calls to.</summary>
internal sealed record PeerHandlers(
    JoinHandler Joins,
    MemberHandler Members,
    GroupHandler Groups,
    ClusterUpgrade Upgrade,
    DigestExchange Digests,
    AdmissionCopy Admission,
    KnownSenders Senders,
    Action<Protocol.Wire.Consensus.FoundingResults.Builder> AnswerFounding,
    ClusterHealth Health
);
