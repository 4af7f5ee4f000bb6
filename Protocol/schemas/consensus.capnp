@0xc782bf49c5e0ec7f;
# Messages between the members of Raft groups. They are those of the Raft paper, in the form of etcd/raft.

using Member = import "member.capnp";

interface Consensus {
  step @0 (messages :List(Message), node :UInt64, process :UInt64) -> stream;
  # Messages of any groups, in the order in which they were sent. They may be lost; Raft tolerates that. `node` and `process`
  # are the member number and the server id of the sender. The call fails if the same member runs in another process. Then the sender must
  # stop.

  snapshot @1 (message :Message, size :UInt64, parts :Parts) -> (sink :Sink, from :UInt64);
  # Announces a snapshot message. Its data follows in chunks, starting at offset `from`: the part before it arrived in an earlier transfer.
  # If the snapshot has parts, the receiver may read what it lacks from `parts` before it answers. Then `from` is the size.

  propose @2 (group :UInt64, commands :List(Data)) -> (outcomes :List(Outcome));
  # Asks the leader to replicate commands, each with its own outcome. They enter the log together, in this order.

  join @3 (peer :Text, addrs :List(Data), votes :Bool, node :UInt64, history :UInt64) -> (leader :UInt64, note :Text, isRemoved :Bool);
  # Asks the leader to add a member. It is added as a learner. If it wants a vote, it becomes a voter once it has caught up. Its number is
  # derived from its peer id and its data folder, so that a peer whose disk was wiped is a new member, which replaces the old one. A peer
  # that was a member before sends the history of its log, because logs of different histories must never be mixed. Zero means that it has
  # no log. A node that does not lead only returns the leader, or zero if it knows none. The note says why the peer is not admitted now, and
  # what to do. `isRemoved` says that an operator has removed it.

  status @4 (all :Bool) -> (groups :List(Member.GroupStatus));
  # The state of the first group, or of all replicas of the node.

  members @5 (group :UInt64) -> (view :Member.MemberView);
  order @6 (order :Member.MemberOrder) -> (verdict :Member.Verdict);
  # `MemberAdmin` forwards these calls to the leader.

  attach @7 (node :UInt64, process :UInt64, back :Consensus) -> ();
  # The caller's own service for Raft messages. The callee can send its messages to that member over this connection, instead of opening
  # another one. Then answers share packets with messages. Fails as unavailable while another process is the member. Try again later.

  reach @8 (addrs :List(Data)) -> (reached :Bool, note :Text);
  # Tries to connect to the caller at these addresses. The note says why it failed; empty while this is uncertain.

  fetch @9 (group :UInt64, node :UInt64, from :UInt64, term :UInt64)
    -> (message :Message, size :UInt64, crc :UInt32, data :Member.Backup, parts :Parts);
  # Opens a snapshot at or after an index for a member whose own one is damaged. Any member with a state answers, also without a leader.
  # The caller knows that the entry with this index and term is committed.
  # The message describes the snapshot. `data` returns its bytes as `Sink` would get them.

  relay @10 (group :UInt64, kind :UInt8, bytes :Data, queue :UInt32, offset :UInt64, milliseconds :UInt32) -> (outcome :Outcome);
  # A call of `QueueService` from a member without a replica of the group. `kind` is the number of the method, or 255 for a stale query.
  # The caller has checked the rights of its client.

  steer @11 (group :UInt64, members :List(Data), spares :List(Data)) -> (index :UInt64, note :Text);
  # Asks the leader of a placement group for the next step towards these voters, the first of which is to lead. Returns
  # the applied index once they are the only voters, and the spares the only learners. Otherwise, zero and what the leader waits for.

  copy @12 (group :UInt64) -> (backup :Member.Backup, size :UInt64, warnings :List(Text));
  # Opens a copy of a placement group, for a member that makes a backup of all groups.

  interface Parts {
    # A snapshot of which some ranges are files of their own. Positions are those in its whole data.

    table @0 (from :UInt32) -> (rows :Data);
    # The next bytes of its table of parts, as in its file; none at the end.

    hash @1 (position :UInt64) -> (sha256 :Data);
    # The hash of the part that begins at a position.

    read @2 (position :UInt64, count :UInt32) -> (bytes :Data);
  }

  interface Sink {
    write @0 (chunk :Data) -> stream;
    done @1 (crc :UInt32) -> ();
    # CRC-32C over all chunks. The message is only processed if it matches.
  }

  places @13 (node :UInt64, history :UInt64) -> (places :List(Data));
  # Tells a removed member, or one with a full disk, where the groups are, so that it can delete its replicas. Empty for other nodes.

  admission @14 (from :UInt32)
    -> (statements :List(Data), policy :Text, policyVersion :UInt64, knowsPolicy :Bool, isClosed :Bool, knowsAccess :Bool);
  # The next signed statements of the cluster's authority that this node has accepted, in its order, and the cluster's policy. Version
  # zero means that none was stored. A node asks before it joins and while it is behind, because its replica cannot tell it then.
  # isClosed says that this node has an authority or an allow list. Release 0.1.0 sets neither it nor knowsAccess.

  markLevel @15 (level :UInt16) -> ();
  # The first phase of finalizing an upgrade. From its return on, releases below this level can neither open the callee's data folder nor
  # log in to it as nodes.

  digests @16 (asked :List(ReplicaDigest)) -> (node :UInt64, release :Member.Release, known :List(ReplicaDigest));
  # For each group, the digest at the asked index, or at the last applied one if that is lower. Those that are forgotten are left out.

  payload @17 (group :UInt64, queue :Int32, offset :UInt64, key :Data) -> (bytes :Data);
  # Returns a stored message, a block of a packed queue (negative `queue`) or the value of `key` (`queue` 0, with the revision as `offset`)
  # for a member whose own copy is damaged. Empty if the callee has no sound copy. It needs no leader: the caller knows the hash.

  storedEntry @18 (group :UInt64, index :UInt64) -> (bytes :Data, term :UInt64, kind :UInt8);
  # Returns a log entry for a member whose own record is damaged. Empty if the callee has no sound record. It needs no leader: the caller
  # knows the checksum or the term. Releases up to 0.5 return only the payload.

  storedTerms @19 (group :UInt64) -> (compacted :UInt64, commit :UInt64, ranges :List(StoredTerm));
  # What is certain about the terms of the callee's log, for a member that has lost some of its own. Empty if it has no replica.

  cut @20 (group :UInt64) -> (cut :Cut);
  # Begins this replica's part of a backup of all groups. The replica stores no other snapshot until the capability is released, or until
  # `ready` has not been called for 12 seconds. Releases up to 0.6.3 lack it.

  founding @21 () -> (hasCluster :Bool, expectedNodes :UInt16, ballot :UInt64, vote :UInt64);
  # The callee's part in the election of a founder. It has a cluster if it is or was a member of one, or knows a member. `expectedNodes` is
  # zero if it takes no part. `ballot` is a random number for each time that it is a candidate, and `vote` the ballot that it votes for.
  # Zero stands for none. Releases up to 0.6.3 lack it.

  interface Cut {
    # The caller takes each step in all groups before it takes the next in any.

    ready @0 () -> (isReady :Bool);
    # Whether the state can be captured at once. It cannot while an earlier snapshot is written.

    pause @1 (milliseconds :UInt32) -> ();
    # The leader appends no command until `capture`, or for this time.

    capture @2 () -> (isTaken :Bool);
    # Captures the state, and ends the pause. Not taken if the state has entries from after the start of the pause.

    open @3 () -> (backup :Member.Backup, size :UInt64, index :UInt64, warnings :List(Text));
    # Stores the captured state, and opens it.
  }

  ping @22 (padding :Data, replyBytes :UInt32) -> (padding :Data);
  # Tests whether large messages pass in each direction. The reply has at most 16 KiB. Releases up to 0.6.3 lack it.

  health @23 () -> (report :Member.MemberReport);
  # The health of the callee, and of its links to all members, which it probes first. Releases up to 0.6.3 lack it.

  consumers @24 (queue :Text) -> (accounts :List(Data));
  # The peer ids that have recently consumed a queue through the callee. Releases up to 0.7.0 lack it.

  voters @25 () -> (history :UInt64, voters :List(Data));
  # The id of the callee's cluster, and its voters with their addresses, as in `steer`. It needs no leader. Releases up to 0.9.0 lack it.
}

struct StoredTerm {
  # Consecutive log entries with one term.

  term @0 :UInt64;
  first @1 :UInt64;
  last @2 :UInt64;
}

struct ReplicaDigest {
  group @0 :UInt64;
  index @1 :UInt64;
  term @2 :UInt64;
  digest @3 :UInt64;
}

struct Message {
  type @0 :UInt8;
  group @1 :UInt64;
  to @2 :UInt64;
  from @3 :UInt64;
  term @4 :UInt64;
  logTerm @5 :UInt64;
  index @6 :UInt64;
  commit @7 :UInt64;
  time @8 :UInt64;
  # Of a heartbeat or a vote: the sender's time in Unix milliseconds, which the time of commands goes by.
  # Of an answer to a heartbeat: what the sender's system clock shows.

  reject @9 :Bool;
  rejectHint @10 :UInt64;
  context @11 :UInt64;
  entries @12 :List(Entry);
  snapshot @13 :SnapshotMetadata;
  trouble @14 :UInt8;
  # Of an answer to a heartbeat: why the member cannot write commands to its disk. Zero if it can, 1 if the disk is full, 2 if it hangs.

  hints @15 :UInt8;
  # Of a follower's answer. Bit 0: no request waits at it, so a new commit index can come with the next message.
  # Bit 1: its thread pool is starved, so it should not lead. Bits 2 and 3: its `departure`, as in `GroupStatus`. Bit 6: its memory is full.
  # Of a heartbeat. Bit 4: the receiver votes, or will once it has caught up. Bit 5: a member or a group is in trouble.
}

struct Entry {
  term @0 :UInt64;
  index @1 :UInt64;
  type @2 :UInt8;
  data @3 :Data;
}

struct SnapshotMetadata {
  index @0 :UInt64;
  term @1 :UInt64;
  voters @2 :List(UInt64);
  votersOutgoing @3 :List(UInt64);
  learners @4 :List(UInt64);
  learnersNext @5 :List(UInt64);
  autoLeave @6 :Bool;
  witnesses @7 :List(UInt64);
}

struct Outcome {
  union {
    committed :group {
      index @0 :UInt64;
      reply @1 :Data;
    }
    dropped @2 :Text;
    # The command was not applied and never will be. Contains the reason.

    unknown @3 :Text;
    # The command may or may not be applied. Contains the reason.

    refused @4 :Text;
    # The command was not applied, and will not be until an operator acts: a disk is full or has failed. Contains the reason.
  }

  isFull @5 :Bool;
  # Whether it was refused for lack of disk space or memory.
}
