@0x9d1f0c52b7a3e648;
# The members of the consensus, and the operations that change them.

interface MemberAdmin {
  # Every node serves this interface. It forwards operations that only the leader can do.

  list @0 (group :UInt64) -> (view :MemberView);

  order @1 (order :MemberOrder) -> (verdict :Verdict);
  # Requests a change of the members. Changes are made one at a time, and each takes a while. The caller repeats the order until the verdict
  # is `done` or `refused`. Repeating a completed order has no effect.

  status @2 () -> (groups :List(GroupStatus));
  # The state of the node's groups.

  backup @3 (group :UInt64, id :UInt64) -> (backup :Backup, index :UInt64, size :UInt64, id :UInt64, warnings :List(Text));
  # Opens a copy of all groups (`group` is 1) with everything committed before the call. The id is a hash of its content. With the id of an
  # earlier copy, it reopens that one. A node keeps its latest copy until it is finished, or until ten minutes after the last read.
  # From level 2 on, the copy has the pinned blobs. `warnings` name those that it lacks.

  revoke @4 (revocation :Data) -> ();
  # Excludes a peer from the cluster. The cluster's authority must have signed the revocation. Returns when it is replicated.
  # Refuses one with a critical effect.

  policy @5 () -> (text :Text, source :Text);
  # What clients can do on the queried node, in TOML. Both are empty if there is no policy.

  setPolicy @6 (text :Text) -> ();
  # Replaces the policy of the cluster. Refuses a change that opens the cluster, such as an empty text, which means no policy.

  groups @7 () -> (groups :List(Group));
  # All groups of the cluster, as their members report them.

  grow @8 (count :UInt32, replicas :UInt8) -> ();
  # Adds placement groups until the cluster has this many groups. Returns before they are ready.

  move @9 (group :UInt64, members :List(UInt64)) -> ();
  # Pins a placement group to these members. The first one is to lead. With none, the cluster places it again. Returns before it has moved.

  split @10 (group :UInt64, into :UInt64, queues :List(Text), replicas :UInt8, isDry :Bool) -> (queues :List(Text));
  # Starts to move queues of a group to a new one, whose number must be the next. With no names, the cluster chooses about half of them.

  cancelSplit @11 () -> ();

  upgrade @12 (finalizes :Bool) -> (status :UpgradeStatus);
  # The cluster level, and the release of each member. With `finalizes`, the cluster first goes to the highest level that a member supports.
  # That is refused unless all members support it.

  canStop @13 (node :UInt64) -> (risks :List(HealthCondition), effects :List(ChangeEffect));
  # What a graceful stop of a member would put at risk now; empty if nothing. `effects` are those on programs and their folders.

  recover @14 (group :UInt64, drops :Bool, isDry :Bool) -> (founder :UInt64);
  # Lets a placement group that has lost its majority continue on one member: with the best remaining replica, or empty if it `drops`.
  # Returns before the group serves. From cluster level 5 on.

  partialBackup @15 () -> (backup :Backup, index :UInt64, size :UInt64, id :UInt64, warnings :List(Text));
  # Like `backup`, without the placement groups that do not answer. `warnings` name them.

  assess @16 (change :AdminChange) -> (effects :List(ChangeEffect));
  # What a change would do now. It changes nothing.

  certificates @17 () -> (holders :List(CertificateHolder));
  # The members, the other running nodes, and the clients that have been seen, as far as they need a certificate. It needs no leader.

  renew @18 (certificates :List(Data)) -> (own :Data, isStored :Bool);
  # Hands over membership certificates of any peers, from the newest key of the authority. The node admits these peers by them at once, and
  # takes its own into use. It needs no leader, and can be repeated. `own` is the certificate that the node then presents. `isStored` says
  # that all are replicated, so that each node gets them. Releases up to 0.6.3 lack both calls.

  force @19 (change :AdminChange) -> ();
  # Like `setPolicy` or `revoke`, in spite of critical effects. Releases up to 0.6.3 lack it, and refuse no change because of its effects.

  holdings @20 () -> (blobs :List(Data), certificates :List(Data));
  # The pinned blobs that the queried node holds, and the certificates that it knows. Other nodes ask for them to assess a change.

  health @21 () -> (members :List(MemberReport));
  # The reports of the queried node, which is the first, and of all members. Needs no leader. Releases up to 0.6.3 lack it.
}

struct CertificateHolder {
  peer @0 :Data;
  certificate @1 :Data;
  # The best one that the queried node knows; empty if it knows none.

  isNode @2 :Bool;
  addrs @3 :List(Data);
}

struct AdminChange {
  union {
    policy @0 :Text;
    statement @1 :Data;
    # A revocation or a succession, signed by the authority.

    removal @2 :UInt64;
    drain @3 :UInt64;
    replacement @4 :UInt64;
    # A member. These three are carried out by `order`.
  }

  with @5 :UInt64;
  # For a replacement, as in `MemberOrder`.
}

struct ChangeEffect {
  kind @0 :UInt16;
  # A number of `EffectKind`.

  severity @1 :UInt8;
  # As in `HealthCondition`.

  subject @2 :Text;
  message @3 :Text;
  remedy @4 :Text;

  isAdvisory @5 :Bool;
  # Unused: each critical effect needs a confirmation.
}

struct Release {
  # A build. Release 0.1.0 sends none; it supports level 1.

  version @0 :Text;
  commit @1 :Text;
  levelMin @2 :UInt16;
  levelMax @3 :UInt16;
  # The range of cluster levels at which it can run.
}

struct UpgradeStatus {
  level @0 :UInt16;
  members @1 :List(Node);

  struct Node {
    node @0 :UInt64;
    release @1 :Release;
    # Null if it does not answer.
  }
}

struct Group {
  id @0 :UInt64;
  leader @1 :UInt64;
  voters @2 :List(UInt64);
  wanted @3 :List(UInt64);
  down @4 :List(UInt64);
  queues @5 :UInt32;
  isMoving @6 :Bool;
  isPinned @7 :Bool;
  splitFrom @8 :UInt64;
  splitPercent @9 :UInt8;
}

interface Backup {
  read @0 (offset :UInt64, count :UInt32) -> (bytes :Data);
  # Returns fewer bytes than requested only at the end, or if the request is too large for one answer.

  finish @1 () -> ();
  # The copy is safe, so the node need not keep it for another attempt.
}

struct MemberView {
  leader @0 :UInt64;
  # Zero if no leader is known. Then the data about the members is that of the queried node.

  members @1 :List(Member);
}

struct Member {
  node @0 :UInt64;
  # Its number in the groups, derived from its peer id and its data folder.

  peer @1 :Data;
  # Its peer id; empty if it is unknown.

  role @2 :Role;
  isLive @3 :Bool;
  match @4 :UInt64;
  # The highest index that it is known to have; zero if there is no leader.

  behind @5 :UInt64;
  # The number of entries that it lacks from the leader's log.

  silentMs @6 :UInt64;
  # The time since its last message.

  zone @7 :Text;
  # Its label "zone".

  repairsUpTo @8 :UInt64;
  # The last index of the acknowledged entries that it has lost. Until it has them again, it does not vote or count.

  runsTwice @9 :Bool;
  # Whether two processes ran as this member during the last minute.

  isDrained @10 :Bool;

  enum Role {
    voter @0;
    learner @1;
    witness @2;
  }
}

struct MemberOrder {
  group @0 :UInt64;
  kind @1 :Kind;
  node @2 :UInt64;
  # The member. In an `add` from a client it may be zero, because `peer` identifies the new member.

  with @3 :UInt64;
  # For `replace`: the learner that becomes the voter. Zero lets the leader choose.

  peer @4 :Data;
  addrs @5 :List(Data);
  # For `add`: the peer id of the new member, and its addresses.

  isForced @6 :Bool;
  # For `remove`: whether the member may have the last copy of something.

  enum Kind {
    add @0;
    remove @1;
    replace @2;
    promote @3;
    transfer @4;
    drain @5;
  }
}

struct Verdict {
  union {
    done @0 :Void;
    waits @1 :Text;
    # The order was accepted, but something must happen first. Repeat it.

    refused @2 :Text;
    # The order cannot be carried out. Contains the reason, and what to do.
  }
}

struct GroupStatus {
  group @0 :UInt64;
  node @1 :UInt64;
  leader @2 :UInt64;
  term @3 :UInt64;
  commit @4 :UInt64;
  applied @5 :UInt64;
  digest @6 :UInt64;
  # The digest of the state after the applied index. It is equal on every replica with the same index.

  voters @7 :List(UInt64);
  learners @8 :List(UInt64);

  ready @9 :Bool;
  # Whether the node knows a leader, and has applied everything that it knew to be committed when it started.

  history @10 :UInt64;
  # Identifies the founding or recovery of the group from which the node's log descends; zero if it has no log.

  repairsUpTo @11 :UInt64;
  # The last index of the acknowledged entries that the node has lost; zero if it has them all.

  note @12 :Text;
  # What an operator should know, such as why the node is not a member; empty if there is nothing.

  bytes @13 :Int64;
  # The size of the state.

  freeBytes @14 :Int64 = 0x7fffffffffffffff;
  # The room on the disk of the node.

  level @15 :UInt16 = 1;
  # The cluster level of the state.

  digestState @16 :UInt8;
  # 0 if no replica is known to differ, 1 if a majority has this state and others differ, 2 without a majority, 3 in the minority.

  release @17 :Release;
  # The build of the node. Only its first group has it.

  conditions @18 :List(HealthCondition);
  # Those of this group. The first group also has those of the node, and of groups that are not listed. Null up to release 0.3.3.

  isJoint @19 :Bool;
  # Whether the former voters still count too.

  departure @20 :UInt8;
  # 0 while the node runs, 1 if it stops and may return, 2 if it leaves for good, 3 if it only waits for its removal.

  leavesOnStop @21 :Bool;
}

struct MemberReport {
  node @0 :UInt64;
  answered @1 :Bool;

  isMember @2 :Bool;
  isVoter @3 :Bool;
  # As the queried node knows it. The other fields are from the member itself.

  isLeader @4 :Bool;

  freeBytes @5 :Int64;
  # The room on its disk; negative if that is unknown.

  certificateEnd @6 :Int64;
  # When its certificate expires, in Unix seconds; zero if it has none.

  conditions @7 :List(HealthCondition);
  links @8 :List(Link);

  struct Link {
    to @0 :UInt64;
    state @1 :UInt8;
    # 0 unknown, 1 up, 2 refused, 3 unreachable, 4 losing large packets, 5 stopped.

    microseconds @2 :UInt32;
    # The round trip, if it is up.

    detail @3 :Text;
  }
}

struct HealthCondition {
  kind @0 :UInt16;
  # A number of `ConditionKind`.

  severity @1 :UInt8;
  # 0 info, 1 warning, 2 error, 3 critical.

  group @2 :UInt64;
  name @3 :Text;
  # The subject: a group, a state machine or a job. Zero and null for the node.

  replica @4 :UInt64;
  # The member at fault; zero if no single one is.

  message @5 :Text;
  remedy @6 :Text;
}
