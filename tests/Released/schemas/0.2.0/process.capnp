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
}
