namespace Wetware.Protocol.Health;

/// <summary>What a <see cref="HealthCondition"/> reports. The numbers are sent to other nodes. Later releases add kinds.</summary>
public enum ConditionKind
{
    /// <summary>A node of another release reports a kind that this release does not know.</summary>
    Unknown = 0,

    /// <summary>The node starts, restarts or has stopped.</summary>
    NotRunning = 1,

    /// <summary>The node is stopping, and hands its votes over.</summary>
    Stopping = 2,

    /// <summary>The log has failed, so the node takes part in no Raft group.</summary>
    ConsensusStopped = 3,

    /// <summary>The replica knows no leader.</summary>
    NoLeader = 4,

    /// <summary>
    /// The node is not a working member: it has found no leader that admits it, waits for the cluster to be founded, or was removed or
    /// revoked.
    /// </summary>
    NotJoined = 5,

    /// <summary>The replica has not yet received all committed entries.</summary>
    CatchingUp = 6,

    /// <summary>The replica has lost acknowledged entries, and does not vote until it has them again.</summary>
    LogRepairing = 7,

    /// <summary>The node does not yet have a replica or a vote that is planned for it.</summary>
    ReplicaPending = 8,

    /// <summary>The node's disk is full.</summary>
    DiskFull = 9,

    /// <summary>The node's disk does not finish a write.</summary>
    DiskStalled = 10,

    /// <summary>The disks of too many voters are full or hang.</summary>
    QuorumCannotStore = 11,

    /// <summary>The node's replicated state takes too much memory, so the node refuses writes that add data.</summary>
    MemoryFull = 12,

    /// <summary>The replica could not store its last snapshot, so its log grows.</summary>
    SnapshotFailed = 13,

    /// <summary>Stored data is damaged, and not repaired yet.</summary>
    StateDamaged = 14,

    /// <summary>Replicas have different states at the same index.</summary>
    DigestMismatch = 15,

    /// <summary>A replica has committed entries that are missing from its leader's log.</summary>
    LogForked = 16,

    /// <summary>The replica serves nothing, because its group continues on other replicas, as after a recovery.</summary>
    Superseded = 17,

    /// <summary>Another cluster has the same name.</summary>
    OtherCluster = 18,

    /// <summary>Too many voters have returned without their data.</summary>
    MajorityLost = 19,

    /// <summary>No other member can connect to a node, or a member does not answer.</summary>
    Unreachable = 20,

    /// <summary>Another voter answers, but accepts no Raft messages.</summary>
    MemberFailed = 21,

    /// <summary>Two running nodes claim to be the same member, as after a data folder was copied.</summary>
    DuplicateMember = 22,

    /// <summary>The cluster is open: every host that can reach the node can join.</summary>
    OpenAccess = 23,

    /// <summary>A background job has died, or keeps failing.</summary>
    JobFailed = 24,

    /// <summary>A member is about to stop, but a Raft group cannot do without it.</summary>
    StopUnsafe = 25,

    /// <summary>The replica of an application's state machine has failed, and applies no entries.</summary>
    MachineStopped = 26,

    /// <summary>The code of a machine does not return.</summary>
    MachineHung = 27,

    /// <summary>The replica of a machine computes other results than its peers.</summary>
    MachineDiverged = 28,

    /// <summary>The replica of a machine is loading its snapshot, or replaying entries.</summary>
    MachineBehind = 29,

    /// <summary>The replica of a machine cannot save its state.</summary>
    MachineSaveFailed = 30,

    /// <summary>A snapshot of a machine does not load to the state that was saved.</summary>
    MachineSnapshotInvalid = 31,

    /// <summary>While replaying its log, a machine has found commands that this build cannot read.</summary>
    MachineUnreadableEntries = 32,

    /// <summary>The node stores the data of a machine, but its application has not registered the machine's code.</summary>
    MachineUnregistered = 33,

    /// <summary>The node's build of a machine is older than the version of its group.</summary>
    MachineOutdated = 34,

    /// <summary>All replicas of a machine have a newer version, and the switch to it waits for an operator.</summary>
    MachineUpgradeHeld = 35,

    /// <summary>A client has no connection to a node.</summary>
    Disconnected = 36,

    /// <summary>Another voter of one of the node's groups does not run.</summary>
    VoterDown = 37,

    /// <summary>
    /// The cluster has had no command for hours, or its clocks are wrong. Until a grace period ends, that gap does not count towards the
    /// retention and expiry of data.
    /// </summary>
    ClockGap = 38,

    /// <summary>The replicated clock is ahead of the members' clocks, so dates are converted between the two.</summary>
    ClockAhead = 39,

    /// <summary>The node's clock differs from the cluster's date.</summary>
    ClockSkew = 40,

    /// <summary>A placement group (a shard) has lost its majority.</summary>
    GroupUnavailable = 41,

    /// <summary>Committed messages cannot be passed on to their queue in another placement group.</summary>
    OutboxBlocked = 42,

    /// <summary>A committed message of a transaction or a state machine is a dead letter, because its queue can never take it.</summary>
    MessageUndeliverable = 43,

    /// <summary>A recurring publish cannot publish an occurrence that is due.</summary>
    RecurringBlocked = 45,

    /// <summary>A detached program (one that the cluster keeps running) keeps ending soon after its start.</summary>
    ProgramCrashLoop = 50,

    /// <summary>A detached program cannot start, or has no node.</summary>
    ProgramBlocked = 51,

    /// <summary>The private folder of a detached program is full.</summary>
    ProgramFolderFull = 52,

    /// <summary>A hosted consumer cannot create its handler, or cannot consume its queue.</summary>
    ConsumerFailing = 55,

    /// <summary>A singleton service cannot be created, cannot take its lock, or keeps throwing.</summary>
    SingletonFailing = 56,

    /// <summary>A queue that the application declares is missing, or cannot get the declared options.</summary>
    QueueNotAsDeclared = 57,

    /// <summary>A recurring publish, or a queue with messages, was once declared, and no running build declares it any more.</summary>
    NoLongerDeclared = 58,

    /// <summary>The cluster survives the loss of a node, but a state machine does not: fewer than three nodes register it.</summary>
    MachineUnderReplicated = 60,

    /// <summary>The certificate of a node, or of a client that has been seen, expires within 30 days.</summary>
    CertificateExpiring = 80,

    /// <summary>The certificate of a node, or of a client that has been seen, has expired. The other nodes refuse that peer.</summary>
    CertificateExpired = 81,

    /// <summary>A Raft group cannot use a running voter, because that voter or this node refuses the other's connection.</summary>
    LinkRefused = 90,

    /// <summary>A Raft group is missing a voter from which no packet comes back.</summary>
    LinkUnreachable = 91,

    /// <summary>The link to a member carries small packets, but not large ones.</summary>
    LinkLosesLargePackets = 92,

    /// <summary>A Raft group is missing a voter whose host answers, but whose process does not run, or is frozen.</summary>
    MemberStopped = 93,

    /// <summary>The disk of another member is full or hangs.</summary>
    MemberCannotStore = 94,

    /// <summary>The thread that runs Raft has made no progress for seconds, although the disk answers. The host may be overloaded.</summary>
    ConsensusBlocked = 95,

    /// <summary>
    /// Four fifths of a limit are used, such as the memory of the state or the number of keys. At the limit, writes are refused.
    /// </summary>
    LimitNear = 110,
}
