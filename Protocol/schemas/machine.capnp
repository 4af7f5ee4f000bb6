@0xe3a95c71b84d62f9;
# The replicated state machines of applications.

using Outcome = import "consensus.capnp".Outcome;

interface MachineService {
  call @0 (name :Text, request :Data, stale :Bool) -> (outcome :Outcome);
  # Sends a request to a machine, through any node. A request starts with "WWM", a byte for its kind, four zero bytes, and a session and a
  # number of eight bytes each, little-endian. A reply starts with a status byte, 0 for success.
  #   Kind 1 opens a session. Its number is random, and the reply has the session.
  #   Kind 2 executes commands, once for a number of a session. Each command, and each result in the reply, follows a status byte and a
  #     length of four bytes. Commands without a result were not applied, and can be sent again with a higher number.
  #   Kind 6 is a query, which follows the header. With `stale`, a replica answers from what it has.
  #   Kind 8 is like kind 2. A command with status 1 starts with a tag of 28 bytes: its version in four, four that are ignored, the first
  #     16 of the SHA-256 of its idempotency key or zeros, and four that are ignored.

  list @1 () -> (machines :List(Machine));

  change @2 (kind :UInt8, name :Text, newName :Text) -> ();
  # Kind 0 switches a machine to its newest version, 1 renames it, 2 removes it, and 3 accepts the differences between its replicas.

  struct Machine {
    name @0 :Text;
    group @1 :UInt64;
    version @2 :UInt32;
    # 0 until the machine has started.

    replicas @3 :List(Replica);
    formerName @4 :Text;
  }

  struct Replica {
    node @0 :UInt64;
    isLeader @1 :Bool;
    version @2 :UInt32;
    # The version that its node has registered; 0 for none.

    applied @3 :UInt64;
    commands @4 :UInt64;
    bytes @5 :UInt64;
    trouble @6 :Text;
    condition @7 :UInt16;
    severity @8 :UInt8;
    # Numbers of `ConditionKind` and `ConditionSeverity`, for its worst condition; 0 for none. `trouble` is the message of a warning or worse.

    build @9 :UInt64;
    # A hash of the code that it runs; 0 if that is not known.
  }
}
