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

  list @1 () -> (machines :List(Machine));

  struct Machine {
    name @0 :Text;
    group @1 :UInt64;
    version @2 :UInt32;
    # 0 until the machine has started.

    replicas @3 :List(Replica);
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
  }
}
