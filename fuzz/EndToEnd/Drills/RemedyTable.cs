using Wetware.Protocol.Health;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>
/// For each kind of health condition, the drill that causes it and follows its remedy. That drill fails unless it has seen the condition
/// with a remedy that contains the row's <c>Remedy</c> text. A test fails if a kind has no row.
/// </summary>
internal static class RemedyTable
{
    public static readonly (ConditionKind Kind, string Drill, string Remedy)[] Rows =
    [
        (ConditionKind.Unknown, "LaterRelease", "the node's own release"),
        (ConditionKind.NotRunning, "StopAndStart", "wait for its start"),
        (ConditionKind.Stopping, "StopAndStart", "wait until it has stopped"),
        (ConditionKind.ConsensusStopped, "FailingDisk", "repair the disk"),
        (ConditionKind.NoLeader, "StoppedVoters", "start the member"),
        (ConditionKind.NotJoined, "RemovedMember", "ww member add"),
        (ConditionKind.CatchingUp, "SlowReturn", "wait"),
        (ConditionKind.LogRepairing, "SlowRepair", "keep the other members running"),
        (ConditionKind.ReplicaPending, "SlowReturn", "wait"),
        (ConditionKind.DiskFull, "DiskWithoutByte", "free disk space"),
        (ConditionKind.DiskStalled, "HangingDisk", "repair the disk"),
        (ConditionKind.QuorumCannotStore, "FullMajority", "repair the disks of these members"),
        (ConditionKind.MemoryFull, "FullMemory", "add memory"),
        (ConditionKind.LimitNear, "FullMemory", "add memory"),
        (ConditionKind.SnapshotFailed, "FailedSnapshot", "check its disk"),
        (ConditionKind.StateDamaged, "HoleWithoutCopy", "docs/operate/disks.md"),
        (ConditionKind.DigestMismatch, "WrongDigest", "docs/operate/recovery.md"),
        (ConditionKind.LogForked, "ForkedLog", "docs/operate/recovery.md"),
        (ConditionKind.Superseded, "Superseded", "join with an empty one"),
        (ConditionKind.OtherCluster, "SecondCluster", "docs/operate/recovery.md"),
        (ConditionKind.MajorityLost, "LostMajority", "ww recover"),
        (ConditionKind.Unreachable, "WrongAddress", "another '--advertise'"),
        (ConditionKind.MemberFailed, "FailingDisk", "'ww status' on that member"),
        (ConditionKind.DuplicateMember, "ClonedKey", "its own data folder and key"),
        (ConditionKind.OpenAccess, "OpenCluster", "set an authority"),
        (ConditionKind.JobFailed, "DeadJob", "a restart starts the job again"),
        (ConditionKind.StopUnsafe, "MissingVoter", "start the missing members"),
        (ConditionKind.MachineStopped, "ThrowingBuild", "deploy a build that can run the machine"),
        (ConditionKind.MachineHung, "HangingBuild", "deploy a fix"),
        (ConditionKind.MachineDiverged, "MiscountingBuild", "roll back"),
        (ConditionKind.MachineBehind, "SlowBuild", "wait"),
        (ConditionKind.MachineSaveFailed, "BuildWithoutSave", "a build whose Save works"),
        (ConditionKind.MachineSnapshotInvalid, "BuildWithoutLoad", "a build whose Save and Load agree"),
        (ConditionKind.MachineUnreadableEntries, "StricterBuild", "deploy a build that reads them"),
        (ConditionKind.MachineUnregistered, "BuildWithoutMachine", "register the machine"),
        (ConditionKind.MachineOutdated, "HeldVersion", "deploy a build with the current version"),
        (ConditionKind.MachineUpgradeHeld, "HeldVersion", "ww machine upgrade"),
        (ConditionKind.Disconnected, "StopAndStart", "that the nodes run"),
        (ConditionKind.VoterDown, "MissingVoter", "start it"),
        (ConditionKind.ClockGap, "WrongDate", "correct it now"),
        (ConditionKind.ClockAhead, "WrongDate", "nothing, if the date is right"),
        (ConditionKind.ClockSkew, "SkewedClock", "synchronize the clocks"),
        (ConditionKind.GroupUnavailable, "Recovery", "ww group recover"),
        (ConditionKind.OutboxBlocked, "BlockedOutbox", "consume that queue"),
        (ConditionKind.ProgramCrashLoop, "CrashingProgram", "update or remove the program"),
        (ConditionKind.ProgramBlocked, "BlockedProgram", "update or remove the program"),
        (ConditionKind.ProgramFolderFull, "FullFolder", "ww program update --folder"),
        (ConditionKind.RecurringBlocked, "ScheduleWithoutQueue", "create or consume its queue"),
        (ConditionKind.ConsumerFailing, "ConsumerWithoutQueue", "restore its queue"),
        (ConditionKind.SingletonFailing, "CrashingSingleton", "deploy a fix"),
        (ConditionKind.QueueNotAsDeclared, "WrongDeclaration", "correct the declaration"),
        (ConditionKind.NoLongerDeclared, "RenamedJob", "ww recurring rm"),
        (ConditionKind.MachineUnderReplicated, "BuildWithoutMachine", "register the machine on three nodes"),
        (ConditionKind.CertificateExpiring, "ExpiringCertificates", "ww auth renew"),
        (ConditionKind.CertificateExpired, "ExpiredMember", "ww auth renew"),
        (ConditionKind.LinkRefused, "RefusedLink", "--insecure"),
        (ConditionKind.LinkUnreachable, "DeadLink", "repair the network"),
        (ConditionKind.LinkLosesLargePackets, "LargePacketLoss", "lower the MTU"),
        (ConditionKind.MemberStopped, "StoppedVoters", "start the member"),
        (ConditionKind.MemberCannotStore, "DiskWithoutByte", "free space on that member's disk"),
    ];
}
