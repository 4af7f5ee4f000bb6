@0xe82706a772b0927b;
# Runs WebAssembly programs on a peer. A program can only use the capabilities that it was given.

using Session = import "session.capnp".Session;
using Process = import "process.capnp";

interface Executor {
  # Runs programs on one node. The executor of a session sees and kills all programs of the node. The executor of a program sees and kills
  # only that program's descendants. Programs that were started through the executor of a login are killed when its last reference is
  # released, so they end with the connection of their starter.

  exec @0 (session :Session, bytecode :Data, ppid :UInt32, args :List(Text), stdio :Process.Stdio, env :List(Text), launch :Process.Launch) -> (process :Process.Process, pid :UInt32, cid :Data);
  # Starts a program. It finds `session` in its BootContext. A `ppid` of 0 makes it a child of the executor's owner. Any other parent must
  # be a descendant of the owner. A child ends with its parent. Entries of `env` are "NAME=value".

  execCached @1 (session :Session, cid :Data, ppid :UInt32, args :List(Text), stdio :Process.Stdio, env :List(Text), launch :Process.Launch) -> (process :Process.Process, pid :UInt32, cid :Data);
  # Like exec, for bytecode in the node's cache, or in a blob if the session can read blobs.

  cache @2 () -> (cache :Process.BytecodeCache);

  list @3 () -> (processes :List(Process.Info));
  # The running programs, parents before their children.

  kill @4 (pid :UInt32) -> ();
  # Kills a process and its descendants.

  lease @5 () -> (executor :Executor);
  # Returns another executor with the same owner and budget. It sees and kills only the programs that were started through it. They are
  # killed when its last reference is released, or when the executor that it was leased from ends.

  tail @6 (pid :UInt32) -> (output :Data);
  # The last bytes that a running program has written to the streams of its starter, output and errors together: at most 1,024.
}
