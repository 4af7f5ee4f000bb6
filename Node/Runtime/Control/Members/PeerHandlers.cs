using Wetware.Host.Access;
using Wetware.Host.Control.Digests;
using Wetware.Host.Control.Upgrades;

namespace Wetware.Host.Control.Members;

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
    ClusterHealth Health,
    ConsumerSurvey Consumers
);
