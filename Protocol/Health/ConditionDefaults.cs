namespace Wetware.Protocol.Health;

/// <summary>
/// The default severity and remedy of each kind of health condition. The code that reports a condition can override them.
/// </summary>
internal static class ConditionDefaults
{
    public static (ConditionSeverity Severity, string Remedy) Of(ConditionKind kind) =>
        kind switch
        {
            ConditionKind.NotRunning => (ConditionSeverity.Critical, "wait for its start, or read its log"),
            ConditionKind.Disconnected => (ConditionSeverity.Critical, "check the addresses, and that the nodes run"),
            ConditionKind.Stopping => (ConditionSeverity.Critical, "wait until it has stopped"),
            ConditionKind.ConsensusStopped => (ConditionSeverity.Critical, "repair the disk; see docs/operate/disks.md"),
            ConditionKind.NoLeader => (ConditionSeverity.Error, "wait for an election; if none ends, run 'ww health --cluster'"),
            ConditionKind.LinkRefused => (
                ConditionSeverity.Warning,
                "check the secrets, certificates, revocations, --namespace and --insecure of both nodes (options Namespace, Insecure); the member's log has the reason"
            ),
            ConditionKind.LinkUnreachable => (
                ConditionSeverity.Warning,
                "repair the network or the firewall, or start the member's machine; see docs/operate/monitoring.md"
            ),
            ConditionKind.LinkLosesLargePackets => (
                ConditionSeverity.Warning,
                "lower the MTU of both machines to that of the path, or let ICMP pass; a restart does not help"
            ),
            ConditionKind.MemberStopped => (
                ConditionSeverity.Warning,
                "start the member; if it runs, open its port, or kill its process first if that is frozen; only if a majority is gone for good, see docs/operate/recovery.md"
            ),
            ConditionKind.MemberCannotStore => (
                ConditionSeverity.Warning,
                "free space on that member's disk, or repair it; see docs/operate/disks.md"
            ),
            ConditionKind.NotJoined => (ConditionSeverity.Warning, "check --join (option Join) and 'ww member ls'"),
            ConditionKind.CatchingUp => (ConditionSeverity.Error, "wait"),
            ConditionKind.LogRepairing => (ConditionSeverity.Error, "keep the other members running"),
            ConditionKind.ReplicaPending => (ConditionSeverity.Error, "wait; if it lasts, check 'ww group ls' and the free disk space"),
            ConditionKind.DiskFull => (ConditionSeverity.Critical, "free disk space, or remove data; see docs/operate/disks.md"),
            ConditionKind.ConsensusBlocked => (
                ConditionSeverity.Critical,
                "reduce the load of the host, unless the log names a read that hangs"
            ),
            ConditionKind.DiskStalled => (ConditionSeverity.Critical, "repair the disk; see docs/operate/disks.md"),
            ConditionKind.QuorumCannotStore => (ConditionSeverity.Error, "repair the disks of these members; see docs/operate/disks.md"),
            ConditionKind.MemoryFull => (ConditionSeverity.Critical, "remove data, or add memory; see docs/operate/memory.md"),
            ConditionKind.LimitNear => (
                ConditionSeverity.Warning,
                "shorten lifetimes, remove data, or spread it over more groups; see docs/reference/limits.md"
            ),
            ConditionKind.SnapshotFailed => (ConditionSeverity.Warning, "read the node's log, and check its disk"),
            ConditionKind.StateDamaged => (ConditionSeverity.Warning, "see docs/operate/disks.md"),
            ConditionKind.DigestMismatch => (ConditionSeverity.Error, "see docs/operate/recovery.md"),
            ConditionKind.LogForked => (ConditionSeverity.Error, "see docs/operate/recovery.md"),
            ConditionKind.Superseded => (ConditionSeverity.Error, "keep the data folder, and join with an empty one"),
            ConditionKind.OtherCluster => (ConditionSeverity.Warning, "see docs/operate/recovery.md"),
            ConditionKind.MajorityLost => (ConditionSeverity.Warning, "see 'ww recover --help'"),
            ConditionKind.Unreachable => (ConditionSeverity.Warning, "start it with another '--advertise' (option Advertise)"),
            ConditionKind.MemberFailed => (ConditionSeverity.Warning, "run 'ww status' on that member"),
            ConditionKind.DuplicateMember => (ConditionSeverity.Warning, "give each process its own data folder and key"),
            // Only Info: a warning would mark all other instances of the application as degraded during each restart.
            ConditionKind.VoterDown => (ConditionSeverity.Info, "start it; if it is gone for good, run 'ww member remove'"),
            ConditionKind.OpenAccess => (
                ConditionSeverity.Info,
                "give the nodes a secret or set an authority, and remove Open; see docs/operate/security.md"
            ),
            ConditionKind.JobFailed => (ConditionSeverity.Error, "read the node's log; a restart starts the job again"),
            ConditionKind.StopUnsafe => (ConditionSeverity.Error, "start the missing members or a spare, and wait until they are ready"),
            ConditionKind.MachineStopped => (ConditionSeverity.Error, "deploy a build that can run the machine"),
            ConditionKind.MachineHung => (ConditionSeverity.Error, "restart this copy; if it hangs again, deploy a fix"),
            ConditionKind.MachineDiverged => (ConditionSeverity.Error, "make the machine deterministic; see docs/guides/machines.md"),
            ConditionKind.MachineBehind => (ConditionSeverity.Error, "wait"),
            ConditionKind.MachineSaveFailed => (ConditionSeverity.Error, "deploy a build whose Save works"),
            ConditionKind.MachineSnapshotInvalid => (ConditionSeverity.Error, "deploy a build whose Save and Load agree"),
            ConditionKind.MachineUnreadableEntries => (ConditionSeverity.Warning, "if they were accepted, deploy a build that reads them"),
            ConditionKind.MachineUnregistered => (ConditionSeverity.Warning, "register the machine, or remove it"),
            ConditionKind.MachineOutdated => (ConditionSeverity.Error, "deploy a build with the current version"),
            // Only Info: a warning would mark all instances of the application as degraded during the rollout of a new state machine.
            ConditionKind.MachineUnderReplicated => (ConditionSeverity.Info, "register the machine on three nodes"),
            ConditionKind.MachineUpgradeHeld => (ConditionSeverity.Info, "run 'ww machine upgrade', or roll back"),
            ConditionKind.ConsumerFailing => (ConditionSeverity.Error, "deploy a handler that works, or restore its queue or its right"),
            ConditionKind.SingletonFailing => (ConditionSeverity.Error, "read the host's log; deploy a fix, or roll back"),
            ConditionKind.QueueNotAsDeclared => (ConditionSeverity.Error, "correct the declaration or the rights, or create the queue"),
            ConditionKind.NoLongerDeclared => (ConditionSeverity.Warning, "declare it again, or remove it"),
            ConditionKind.ProgramCrashLoop => (ConditionSeverity.Warning, "read 'ww program logs'; then update or remove the program"),
            ConditionKind.ProgramBlocked => (ConditionSeverity.Warning, "remove the cause, or update or remove the program"),
            ConditionKind.ProgramFolderFull => (ConditionSeverity.Warning, "raise its size with 'ww program update --folder'"),
            ConditionKind.CertificateExpiring => (ConditionSeverity.Warning, "run 'ww auth renew' where the authority's key is"),
            ConditionKind.CertificateExpired => (ConditionSeverity.Error, "run 'ww auth renew' where the authority's key is"),
            ConditionKind.RecurringBlocked => (ConditionSeverity.Warning, "create or consume its queue, or run 'ww recurring pause'"),
            ConditionKind.ClockGap => (ConditionSeverity.Warning, "if the date is wrong, correct it now; see docs/operate/clocks.md"),
            ConditionKind.ClockAhead => (ConditionSeverity.Info, "nothing, if the date is right; see docs/operate/clocks.md"),
            ConditionKind.ClockSkew => (ConditionSeverity.Warning, "synchronize the clocks; see docs/operate/clocks.md"),
            ConditionKind.GroupUnavailable => (
                ConditionSeverity.Error,
                "start its members or repair their links, or see 'ww group recover --help'"
            ),
            ConditionKind.OutboxBlocked => (ConditionSeverity.Warning, "consume that queue, raise its limits, or repair its group"),
            ConditionKind.MessageUndeliverable => (
                ConditionSeverity.Warning,
                "'ww queue dead ls' says why; raise the queue's limit and retry the message, or drop it"
            ),
            _ => (ConditionSeverity.Warning, "use the node's own release of 'ww'"),
        };
}
