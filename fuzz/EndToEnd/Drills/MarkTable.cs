using Consensus = Wetware.Host.Consensus.Log;
using Repair = Wetware.Host.Control.Repair.Log;
using Startup = Wetware.Host.Startup.Log;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>The <see cref="Marks"/> of the rare branches for which drills were written.</summary>
internal static class MarkTable
{
    /// <summary>What each run of a drill must reach. A drill requires a mark itself if only some of its seeds lead there.</summary>
    public static Dictionary<string, string[]> ByDrill { get; } =
        new(StringComparer.Ordinal)
        {
            ["HolesInAllLogs"] = ["EntriesDamaged", "EntryRepaired"],
            ["HoleUnderSnapshot"] = ["EntriesDamaged", "Repaired"],
            ["HoleWithoutCopy"] = ["EntriesDamaged"],
            ["HoleBeforeJoin"] = ["EntriesDamaged", "NotAdmitted"],
            ["Damage"] = ["Damaged"],
            ["DamagedSnapshots"] = ["BitCorrected", "NotRepaired", "Repaired"],
            ["DamagedMajority"] = ["EntriesDamaged"],
            ["DamagedFirstSnapshot"] = ["Damaged", "Repaired"],
            ["DamagedRecords"] = ["Damaged"],
            ["SlowRepair"] = ["FolderIsOld"],
            ["WrongDigest"] = ["Mismatch"],
            ["ForkedLog"] = ["Diverged"],
            ["OldCopy"] = ["FolderIsOld"],
            ["FoundersCopy"] = ["FolderIsFromAlone"],
            ["FoundersCopyWithoutJoin"] = ["FolderIsFromAlone", "ListensForLeader"],
            ["Superseded"] = ["Superseded"],
            ["SnapshotBallast"] = ["NoSpace", "SpaceAgain"],
            ["DiskWithoutByte"] = ["NoSpace", "SpaceAgain"],
            ["FullVoter"] = ["NoSpace", "VoteLeavesDisk"],
            ["FullMajority"] = ["QuorumHindered", "QuorumStoresAgain"],
            ["FullBacklog"] = ["NoSpace", "SpaceAgain"],
            ["ConsumersOnFullDisks"] = ["NoSpace"],
            ["ConsumersWithFullMemory"] = ["MemoryShort"],
            ["HangingDisk"] = ["DiskStalled", "DiskAnswers"],
            ["ExpiryWithHungDisks"] = ["DiskStalled"],
            ["FailingDisk"] = ["ConsensusEnded"],
            ["FailingDiskAndNewLeader"] = ["ConsensusEnded"],
            ["FailedSnapshot"] = ["SnapshotFailed"],
            ["MissingParts"] = ["SnapshotNotSent", "SnapshotInstalled"],
            ["SplitBacklog"] = ["GroupSplit"],
            ["Recovery"] = ["GroupRecovered"],
            ["NoSurvivor"] = ["GroupRecovered"],
            ["DeadMember"] = ["LearnerForgotten"],
            ["NewDisk"] = ["MemberReturns"],
            ["Zones"] = ["VoteMoves"],
            ["StopDuringRepair"] = ["VoterReplaced"],
            ["RestartsWithSpare"] = ["VoteHandedOver"],
            ["UnsafeStop"] = ["HandoverIncomplete"],
            ["FailedHandover"] = ["HandoverIncomplete"],
            ["PartialHandover"] = ["BlobsLeft"],
            ["ClonedKey"] = ["TwinRefused"],
            ["BlockedLoop"] = ["LoopBlocked", "LoopContinues"],
            ["Divergence"] = ["Mismatch"],
            ["HangingBuild"] = ["Hung"],
            ["BuildWithoutSave"] = ["SaveFailed"],
            ["BuildWithoutLoad"] = ["SaveFailed"],
            ["StricterBuild"] = ["Unreadable"],
            ["RecurringRestore"] = ["Skipped"],
        };

    /// <summary>The branches that only a damaged disk may reach.</summary>
    public static string[] OfDamage { get; } =
    [
        nameof(Repair.Damaged),
        nameof(Repair.Repaired),
        nameof(Repair.Salvaged),
        nameof(Repair.EntryRepaired),
        nameof(Repair.PayloadsRepaired),
        nameof(Repair.PayloadLost),
        nameof(Repair.BlockDamaged),
        nameof(Startup.LogDamaged),
        nameof(Startup.EntriesDamaged),
        nameof(Consensus.FolderIsOld),
        nameof(Consensus.MemberIsOld),
    ];
}
