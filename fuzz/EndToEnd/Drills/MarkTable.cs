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
            [nameof(HoleDrills.HolesInAllLogsAsync)] = ["EntriesDamaged", "EntryRepaired"],
            [nameof(HoleDrills.HoleUnderSnapshotAsync)] = ["EntriesDamaged", "Repaired"],
            [nameof(HoleDrills.HoleWithoutCopyAsync)] = ["EntriesDamaged"],
            [nameof(HoleDrills.HoleBeforeJoinAsync)] = ["EntriesDamaged", "NotAdmitted"],
            [nameof(DiskDrills.DamagedSnapshotsAsync)] = ["Repaired"],
            [nameof(DiskDrills.DamagedMajorityAsync)] = ["EntriesDamaged"],
            [nameof(DiskDrills.DamagedFirstSnapshotAsync)] = ["Damaged", "Repaired"],
            [nameof(StorageDrills.SlowRepairAsync)] = ["FolderIsOld"],
            [nameof(StorageDrills.WrongDigestAsync)] = ["Mismatch"],
            [nameof(StorageDrills.ForkedLogAsync)] = ["Diverged"],
            [nameof(FoundingDrills.OldCopyAsync)] = ["FolderIsOld"],
            [nameof(FoundingDrills.FoundersCopyAsync)] = ["FolderIsFromAlone"],
            [nameof(FoundingDrills.FoundersCopyWithoutJoinAsync)] = ["FolderIsFromAlone", "ListensForLeader"],
            [nameof(FoundingDrills.SupersededAsync)] = ["Superseded"],
            [nameof(BallastDrills.SnapshotBallastAsync)] = ["NoSpace", "SpaceAgain"],
            [nameof(StorageDrills.DiskWithoutByteAsync)] = ["NoSpace", "SpaceAgain"],
            [nameof(DiskDrills.FullVoterAsync)] = ["NoSpace", "VoteLeavesDisk"],
            [nameof(DiskDrills.FullMajorityAsync)] = ["QuorumHindered", "QuorumStoresAgain"],
            [nameof(BulkDrills.FullBacklogAsync)] = ["NoSpace"],
            [nameof(BacklogDrills.ConsumersOnFullDisksAsync)] = ["NoSpace"],
            [nameof(BacklogDrills.ConsumersWithFullMemoryAsync)] = ["MemoryShort"],
            [nameof(DiskDrills.HangingDiskAsync)] = ["DiskStalled", "DiskAnswers"],
            [nameof(ExpiryDrills.ExpiryWithHungDisksAsync)] = ["DiskStalled"],
            [nameof(StorageDrills.FailingDiskAsync)] = ["ConsensusEnded"],
            [nameof(StorageDrills.FailingDiskAndNewLeaderAsync)] = ["ConsensusEnded"],
            [nameof(StorageDrills.FailedSnapshotAsync)] = ["SnapshotFailed"],
            [nameof(SpaceDrills.MissingPartsAsync)] = ["SnapshotNotSent", "SnapshotInstalled"],
            [nameof(BulkDrills.SplitBacklogAsync)] = ["GroupSplit"],
            [nameof(GroupDrills.RecoveryAsync)] = ["GroupRecovered"],
            [nameof(PlacementDrills.NoSurvivorAsync)] = ["GroupRecovered"],
            [nameof(MemberDrills.NewDiskAsync)] = ["MemberReturns"],
            [nameof(MemberDrills.ZonesAsync)] = ["VoteMoves"],
            [nameof(StopDrills.StopDuringRepairAsync)] = ["GroupMoves", "HandingOver"],
            [nameof(StopDrills.RestartsWithSpareAsync)] = ["VoteHandedOver"],
            [nameof(StopDrills.UnsafeStopAsync)] = ["HandoverIncomplete"],
            [nameof(StopDrills.FailedHandoverAsync)] = ["HandoverIncomplete"],
            [nameof(LastCopyDrills.PartialHandoverAsync)] = ["BlobsLeft"],
            [nameof(NodeDrills.ClonedKeyAsync)] = ["TwinRefused"],
            [nameof(OverloadDrills.BlockedLoopAsync)] = ["LoopBlocked", "LoopContinues"],
            [nameof(MachineDrills.DivergenceAsync)] = ["Mismatch"],
            [nameof(BuildDrills.HangingBuildAsync)] = ["Hung"],
            [nameof(BuildDrills.BuildWithoutSaveAsync)] = ["SaveFailed"],
            [nameof(BuildDrills.BuildWithoutLoadAsync)] = ["SaveFailed"],
            [nameof(BuildDrills.StricterBuildAsync)] = ["Unreadable"],
            [nameof(RecurringDrills.RecurringRestoreAsync)] = ["Skipped"],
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
