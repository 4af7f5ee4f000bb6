using Wetware.Fuzz.EndToEnd.Drills;
using Wetware.Fuzz.EndToEnd.Drills.QueueLives;
using Wetware.Fuzz.EndToEnd.Trials;
using Wetware.Testing;

namespace Wetware.Fuzz.EndToEnd;

/// <summary>
/// Every third seed runs web hosts under generated faults. Each of the remaining seeds runs one trial (a component among stubs) and one
/// drill (an operator's procedure on a cluster), in rotation.
/// </summary>
internal static class DefaultMix
{
    private static readonly Func<Drill, Task>[] s_drills =
    [
        ClientDrills.LostLeaderAsync,
        ClientDrills.LostFollowerAsync,
        ClientDrills.FrozenNodeAsync,
        ClientDrills.RefusedQueryAsync,
        ClientDrills.DialsAsync,
        ClientDrills.RestoreAsync,
        ClientDrills.HostedSessionAsync,
        ClientDrills.KeptNodeAsync,
        ClientDrills.OutageAsync,
        ClientDrills.SessionsAsync,
        ClientDrills.EarlyCallsAsync,
        TransactionDrills.TransactionsAsync,
        CertificateDrills.ExpiringCertificatesAsync,
        CertificateDrills.ExpiredClusterAsync,
        CertificateDrills.ExpiredMemberAsync,
        CertificateDrills.FormerOwnerAsync,
        CertificateDrills.RenewalsAsync,
        CertificateDrills.ReturnWithoutLoginAsync,
        ChangeDrills.DrainAsync,
        ChangeDrills.DrainWithoutSpareAsync,
        ChangeDrills.RevocationAsync,
        DiskDrills.FullVoterAsync,
        DiskDrills.FullMajorityAsync,
        DiskDrills.HangingDiskAsync,
        BulkDrills.DamagedBacklogAsync,
        BulkDrills.FullBacklogAsync,
        BulkDrills.SplitBacklogAsync,
        BulkDrills.DamagedKeysAsync,
        BulkDrills.BacklogUpgradeAsync,
        BulkDrills.LeaderLinkAsync,
        CostDrills.BatchCostAsync,
        DiskDrills.DamageAsync,
        DiskDrills.DamagedSnapshotsAsync,
        DiskDrills.DamagedMajorityAsync,
        DiskDrills.DamagedFirstSnapshotAsync,
        FoundingDrills.JoiningAsync,
        FoundingDrills.LostMajorityAsync,
        FoundingDrills.SupersededAsync,
        FoundingDrills.SecondClusterAsync,
        FoundingDrills.ReusedAddressAsync,
        FoundingDrills.OldCopyAsync,
        FoundingDrills.AwaitedVoterAsync,
        FoundingDrills.FoundersCopyAsync,
        FoundingDrills.FoundersCopyWithoutJoinAsync,
        FoundingDrills.UpgradeAsync,
        BootstrapDrills.SameSettingsAsync,
        BootstrapDrills.EmptyCopiesAsync,
        BootstrapDrills.ClosedFoundingAsync,
        SubscriberDrills.SubscribersAsync,
        QueueLife.QueueLifeAsync,
        SubscriberDrills.SubscriberBeforeItsLevelAsync,
        RecurringDrills.RecurringFailoversAsync,
        RecurringDrills.RecurringRestoreAsync,
        RecurringDrills.RecurringBlockedAsync,
        GroupDrills.MovesAsync,
        GroupDrills.ManyGroupsAsync,
        GroupDrills.SplitsAsync,
        GroupDrills.FrozenReplicaAsync,
        GroupDrills.RecoveryAsync,
        GroupDrills.DropAsync,
        GroupDrills.BackupAsync,
        GroupDrills.LostBackupAsync,
        GroupDrills.MemoryAlarmAsync,
        CutDrills.ConsistentCutAsync,
        CutDrills.DistantCutAsync,
        CutDrills.DisturbedCutAsync,
        CutDrills.AbandonedCutAsync,
        HoleDrills.HolesInAllLogsAsync,
        HoleDrills.HoleUnderSnapshotAsync,
        HoleDrills.HoleWithoutCopyAsync,
        HoleDrills.HoleBeforeJoinAsync,
        IdempotencyDrills.KeyedCommitsAsync,
        IdempotencyDrills.KeyedRepeatsAsync,
        BallastDrills.SnapshotBallastAsync,
        JoinDrills.NoFounderAsync,
        JoinDrills.NoQuorumAsync,
        JoinDrills.SlowNetworkAsync,
        JoinDrills.FormerVoterAsync,
        JoinDrills.SameKeyAsync,
        MachineDrills.FewHostsAsync,
        MachineDrills.VersionsAsync,
        MachineDrills.DivergenceAsync,
        RecordDrills.LastingRecordsAsync,
        RecordDrills.ExpiringRecordsAsync,
        RecordDrills.DamagedRecordsAsync,
        MemberDrills.GrowthAsync,
        MemberDrills.MostVotersAsync,
        MemberDrills.OrdersAsync,
        MemberDrills.RemovalAsync,
        MemberDrills.VoterDownAsync,
        MemberDrills.DeadMemberAsync,
        MemberDrills.NewDiskAsync,
        MemberDrills.ZonesAsync,
        MemberDrills.NonVoterAsync,
        MemberDrills.WrongAddressAsync,
        MemberDrills.RelayAsync,
        PlacementDrills.RoomAsync,
        PlacementDrills.FiveReplicasAsync,
        PlacementDrills.PinnedAsync,
        PlacementDrills.SuccessorAsync,
        PlacementDrills.LeaveTogetherAsync,
        PlacementDrills.LostReplicaAsync,
        PlacementDrills.NoSurvivorAsync,
        PlacementDrills.FailedFinalizationAsync,
        PlacementDrills.CancelledSplitAsync,
        PlacementDrills.StaleReadsAsync,
        ServiceDrills.DeadLettersAsync,
        ServiceDrills.StreamsAsync,
        ServiceDrills.KeysAndLocksAsync,
        ServiceDrills.TenantsAsync,
        ServiceDrills.BlobsAsync,
        LastCopyDrills.LastHoldersAsync,
        LastCopyDrills.PartialHandoverAsync,
        LastCopyDrills.IsolatedHolderAsync,
        LastCopyDrills.MissingBlobAsync,
        LastCopyDrills.EarlyHandoverAsync,
        ServiceDrills.BacklogAsync,
        StopDrills.RestartsAsync,
        StopDrills.RestartsWithSpareAsync,
        StopDrills.CrashesAsync,
        StopDrills.LeavingAsync,
        StopDrills.StopBesideFailureAsync,
        StopDrills.LeaveBesideFailureAsync,
        StopDrills.UnsafeStopAsync,
        StopDrills.FailedHandoverAsync,
        StopDrills.StopDuringRepairAsync,
        ApplicationDrills.ConsumerWithoutQueueAsync,
        ApplicationDrills.CrashingSingletonAsync,
        ApplicationDrills.WrongDeclarationAsync,
        ApplicationDrills.RenamedJobAsync,
        ApplicationDrills.ScheduleWithoutQueueAsync,
        BuildDrills.ThrowingBuildAsync,
        BuildDrills.HangingBuildAsync,
        BuildDrills.MiscountingBuildAsync,
        BuildDrills.BuildWithoutSaveAsync,
        BuildDrills.BuildWithoutLoadAsync,
        BuildDrills.SlowBuildAsync,
        BuildDrills.BuildWithoutMachineAsync,
        BuildDrills.HeldVersionAsync,
        LinkDrills.StoppedVotersAsync,
        LinkDrills.DeadLinkAsync,
        LinkDrills.RefusedLinkAsync,
        LinkDrills.LargePacketLossAsync,
        LinkDrills.WholeClusterAsync,
        LinkDrills.RemovedMemberAsync,
        NodeDrills.StopAndStartAsync,
        NodeDrills.StopAfterFailureAsync,
        NodeDrills.QuickRestartsAsync,
        NodeDrills.MissingVoterAsync,
        NodeDrills.SlowReturnAsync,
        NodeDrills.ClonedKeyAsync,
        NodeDrills.OpenClusterAsync,
        NodeDrills.DeadJobAsync,
        NodeDrills.LaterReleaseAsync,
        NodeDrills.FullMemoryAsync,
        NodeDrills.SkewedClockAsync,
        NodeDrills.WrongDateAsync,
        NodeDrills.BlockedOutboxAsync,
        NodeDrills.UndeliverableMessageAsync,
        ProgramDrills.CrashingProgramAsync,
        ProgramDrills.BlockedProgramAsync,
        ProgramDrills.FullFolderAsync,
        ProgramDrills.ReusedNameAsync,
        StorageDrills.DiskWithoutByteAsync,
        StorageDrills.FailingDiskAsync,
        StorageDrills.FailingDiskAndNewLeaderAsync,
        StorageDrills.FailedSnapshotAsync,
        StorageDrills.SlowRepairAsync,
        StorageDrills.ForkedLogAsync,
        StorageDrills.WrongDigestAsync,
        CommandDrills.DiscardAsync,
        CommandDrills.PauseAsync,
        ExpiryDrills.ExpiryInStopAsync,
        ExpiryDrills.FollowerAheadAsync,
        ExpiryDrills.ExpiryWithoutQuorumAsync,
        ExpiryDrills.ExpiryWithHungDisksAsync,
        OverloadDrills.BlockedLoopAsync,
        OverloadDrills.StarvedMemberAsync,
        OverloadDrills.FailedStreamCallAsync,
        ConsumerDrills.ServiceCostAsync,
        GroupRunDrills.GroupRunsAsync,
        ConsumerDrills.CrashingConsumerAsync,
        ConsumerDrills.BatchUpgradeAsync,
        WebhookDrills.WebhooksAsync,
        LeaseLimitDrills.LeaseLimitsAsync,
        LeaseLimitDrills.StoredLimitsAsync,
        SpaceDrills.MissingPartsAsync,
        BacklogDrills.ConsumersInOutageAsync,
        BacklogDrills.ConsumersOnFullDisksAsync,
        BacklogDrills.ConsumersWithFullMemoryAsync,
        PowerDrills.PowerCutsAsync,
    ];

    /// <summary>Adds the drills that write hundreds of megabytes, and so run only when they are named.</summary>
    private static readonly Func<Drill, Task>[] s_allDrills = [.. s_drills, SpaceDrills.RemovedFifthAsync, SpaceDrills.FullFollowerAsync];

    public static string[] AllDrillNames => Array.ConvertAll(s_allDrills, static drill => drill.Method.Name[..^"Async".Length]);

    public static string[] DrillNames => AllDrillNames[..s_drills.Length];

    /// <summary>This many consecutive seeds run each drill at least once, because any three of them run two drills.</summary>
    public static int SeedsForAllDrills => (s_drills.Length + 1) / 2 * 3;

    public static bool IsDrill(ulong seed) => seed % 3 != 0;

    public static Task RunAsync(SimulatedCluster cluster) => RunOnlyAsync(cluster, cluster.Argument);

    /// <param name="cluster">The simulated cluster of this run.</param>
    /// <param name="only">The comma-separated names of the only trials, drills or faults to run; empty for all.</param>
    public static async Task RunOnlyAsync(SimulatedCluster cluster, string only)
    {
        var name = InTurn(only.Split(','), cluster.Seed);
        if (TrialList.Names.Contains(name))
        {
            await TrialList.RunAsync(cluster, name);
            return;
        }

        if (only.Length == 0 && IsDrill(cluster.Seed))
        {
            var turn = cluster.Seed - (cluster.Seed / 3);
            await TrialList.RunAsync(cluster, InTurn(TrialList.Names, turn));
            name = InTurn(DrillNames, turn);
        }

        var index = Array.IndexOf(AllDrillNames, name);
        if (index < 0)
        {
            await new ClusterScenario(cluster, Setup.Draw(cluster.Seed, only)).RunAsync();
            return;
        }

        cluster.Log($"drill: {name}");
        var drill = new Drill(cluster);
        await s_allDrills[index](drill);
        drill.Marks.Require(MarkTable.ByDrill.GetValueOrDefault(s_allDrills[index].Method.Name, []));
        await FinalCheck.RunAsync(drill);
        await RemedyCheck.RunAsync(drill, name);
    }

    public static string InTurn(string[] names, ulong turn) => names[turn % (ulong)names.Length];
}
