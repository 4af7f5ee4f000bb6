namespace Wetware.Raft;

/// <summary>How the consensus core interprets the payload of an <see cref="Entry"/>.</summary>
public enum EntryType : byte
{
    /// <summary>A command of the state machine. The payload is empty in a new leader's first entry.</summary>
    Normal = 0,

    /// <summary>One change of one member, encoded by <see cref="ConfChange"/>.</summary>
    ConfChange = 1,

    /// <summary>Any number of changes, or leaving a joint configuration, encoded by <see cref="ConfChangeV2"/>.</summary>
    ConfChangeV2 = 2,

    /// <summary>
    /// A configuration change that the leader found invalid when it was proposed. There is nothing to apply. The entry takes the place of
    /// the change, so the proposer learns of the rejection by finding this type at its proposal's index. etcd/raft uses a normal entry
    /// instead.
    /// </summary>
    Refused = 3,
}
