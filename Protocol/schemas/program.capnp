@0xb83f5c1e7a94d265;
# Detached programs. The cluster stores their specifications, and its nodes keep them running.

interface ProgramService @0xd7c41e9b52a3f068 {
  # An account sees its own programs, and an operator all.

  put @0 (spec :Spec, bytecode :Data, revision :UInt64, adopts :Bool) -> (isStored :Bool);
  # Checks and pins the module, and stores the specification. Without `bytecode`, the specification names the module.
  # A `revision` of 0 creates the program, and does nothing if the same one exists. Any other replaces that revision, and `isStored` is
  # false if it is not the current one. The owner stays, unless the caller `adopts` the program.

  list @1 (name :Text) -> (programs :List(Status));
  # All programs in the order of their names, or the one with a name.

  remove @2 (name :Text) -> (existed :Bool);
  # Its nodes then stop the program, and delete its folders.

  output @3 (name :Text, node :Data, index :UInt32) -> (output :Data);
  # The recent output and errors of an instance, across its restarts.

  restrict @4 (services :List(Text)) -> (programs :ProgramService);
  # The same service for a holder of only these services. It can grant no others.

  folders @5 (name :Text) -> (folders :List(Folder));
  # The private folders of a program on all nodes.

  localFolders @6 () -> (folders :List(Folder));
  # Those of all programs on the queried node. It is for operators, and needs no quorum.

  localAttached @7 () -> (processes :List(Attached));
  # The processes of the queried node that belong to a session, without their children. It is for operators, and needs no quorum.

  struct Attached {
    pid @0 :UInt32;
    account @1 :Data;
  }

  struct Folder {
    program @0 :UInt64;
    # The `id` of its `Stored`.

    node @1 :Data;
    hasFiles @2 :Bool;
    isUnchecked @3 :Bool;
    # Its node does not answer, so it may have files.
  }

  struct Spec {
    name @0 :Text;
    module @1 :Data;
    args @2 :List(Text);
    env @3 :List(Text);
    grants @4 :List(Text);
    # As in a policy.

    node @5 :Text;
    # The only node. Without it, a query and a count, that is the node that answers.

    query @6 :Text;
    # Selects the nodes. Null is no query; an empty one selects all.

    anchor @7 :Text;
    # A path below the node of each instance, which holds its process.

    engine @8 :Text;
    function @9 :Text;
    count @10 :UInt32;
    # The number of instances, each with a lock; 0 for one on each selected node.

    lockMilliseconds @11 :UInt32;
    # The time to live of the locks; 0 for the default.

    folderBytes @12 :UInt64;
    # The size of the private folder /data; 0 for none.

    restart @13 :Restart;
  }

  enum Restart { always @0; onFailure @1; never @2; }
  enum State { pending @0; running @1; restarting @2; blocked @3; completed @4; failed @5; }

  struct Status {
    spec @0 :Spec;
    owner @1 :Data;
    instances @2 :List(Instance);
    revision @3 :UInt64;
  }

  struct Instance {
    node @0 :Data;
    reason @1 :Text;
    state @2 :State;
    isFolderFull @3 :Bool;
    index @4 :UInt32;
    pid @5 :UInt32;
    restarts @6 :UInt32;
    server @7 :UInt64;
    fencingToken @8 :UInt64;
    since @9 :Int64;
    # Milliseconds since 1970.

    revision @10 :UInt64;
    # That of the specification.

    failures @11 :UInt32;
    # Short runs and failed starts in a row.

    hasFailed @12 :Bool;
    # Whether its last end was another than an exit with code 0.

    hasNoNode @13 :Bool;
    # Whether it is pending because no node that may run it is up.
  }

  struct Stored {
    # A program in the replicated keys.

    spec @0 :Spec;
    owner @1 :Data;
    certificate @2 :Data;
    limits @3 :List(Text);
    # The limits for programs to which the starter's session had restricted itself.

    id @4 :UInt64;
    moduleBytes @5 :UInt64;
  }
}
