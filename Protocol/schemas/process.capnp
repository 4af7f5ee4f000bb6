@0x9a51e53177277763;
# A running program and its environment.

using Session = import "session.capnp".Session;

using Cid = Data;
using Pid = UInt32;

interface BytecodeCache {
  # Modules by their content id: a binary CIDv1 of raw bytes with their SHA-256. The size is limited. The least recently used modules are
  # removed.

  put @0 (bytecode :Data) -> (cid :Cid);
  get @1 (cid :Cid) -> (bytecode :Data);
  # Null if the cache does not contain it.

  has @2 (cid :Cid) -> (has :Bool);
}

interface Process {
  wait @0 () -> (exitCode :UInt32, ending :Ending, reason :Text, results :Text);
  # Returns when the program has ended, for any reason, and its output has been delivered. Can be called several times.

  kill @1 () -> ();
  # Kills the program and its descendants. Does nothing if it has ended.
}

enum Ending {
  exited @0;
  # It ended by itself, with its own exit code.

  trapped @1;
  # It executed an invalid operation of WebAssembly, or reached a limit. The exit code is 134.

  killed @2;
  # It was killed. The exit code is 137.
}

struct Info {
  pid @0 :Pid;
  ppid @1 :Pid;
  cid @2 :Cid;
  argv @3 :List(Text);
  time @4 :Int64;
  # The start time: milliseconds since 1970.
}

struct Launch {
  # How a program is run. Null selects the defaults.

  engine @0 :Text;
  # The name of the engine, such as "managed"; empty for the default of the node.

  function @1 :Text;
  # An exported function to call with the arguments as numbers, after `_initialize` or `_start`. `wait` returns its results, with spaces
  # between them.

  milliseconds @2 :UInt32;
  # The program traps after this time; 0 for the limit of the node.
}

struct Stdio {
  # The program's standard streams. Null discards output, or is an empty input.

  input @0 :ByteSource;
  output @1 :ByteSink;
  error @2 :ByteSink;
}

interface ByteSource {
  read @0 (bytesMax :UInt32) -> (bytes :Data);
  # Waits for at least one byte. An empty result is the end.
}

interface ByteSink {
  write @0 (bytes :Data) -> stream;

  end @1 () -> ();
  # The end of the stream.
}

interface BootContext {
  # The environment of a program: the bootstrap capability of the socket in module "ww".

  pid @0 () -> (pid :Pid, node :UInt64);
  # `node` is the server id of the node that runs the program; 0 outside a node.

  cid @1 () -> (cid :Cid);
  args @2 () -> (args :List(Text));
  session @3 () -> (session :Session);
  # The capabilities that it was started with. Its executor starts children of the program.

  queues @4 () -> (queues :ProgramQueues);
  # Fails unless the session has the queues.

  putBlob @5 (content :Data, replicas :UInt32) -> (id :Text);
  # Stores and pins content through the blobs of the session, so that a guest kit needs no hashes and trees.

  getBlob @6 (id :Text) -> (content :Data);
  # Fails for more than 32 MiB.
}

interface ProgramQueues @0xc3f8e1265b7a09d4 {
  # The queues and keys of a program's session, by their names. The host of the program retries each command so that it takes effect once,
  # and renews leases until they or the program end. It serves one call at a time.

  create @0 (queue :Text, dedupe :Bool) -> ();
  # Does nothing if the queue exists with these options.

  count @1 (queue :Text) -> (open :UInt64);
  # The messages that are neither acked nor dead.

  lease @2 (queue :Text, milliseconds :UInt32) -> (lease :UInt64, attempts :UInt32, payload :Data);
  # Waits so long for a message. `lease` is 0 if there is none.

  commit @3 (operations :List(Operation)) -> (isCommitted :Bool);
  # Performs all operations, or none if a lease is lost or an expectation fails. The leases that they name end in any case.

  get @4 (key :Text) -> (revision :UInt64, value :Data);
  # `revision` is 0 if the key does not exist.

  enum Kind { publish @0; ack @1; nack @2; put @3; delete @4; expect @5; }

  struct Operation {
    kind @0 :Kind;
    milliseconds @1 :UInt32;
    # The delay of `publish` and `nack`, or the time to live of `put`.

    number @2 :UInt64;
    # The lease of `ack` and `nack`, or the revision of `expect`.

    name @3 :Text;
    # The queue or the key.

    value @4 :Data;
    key @5 :Data;
    # For `publish` to a queue that dedupes.
  }
}
