@0xb7e2c94a61f0d835;
# The global registry of processes. A name is unique within its environment, and ends with its process.

interface ProcessNames @0xc5b1d7a04e93f216 {
  # `node` is the server id of the node that runs the process. Ids from 1 to 2^32 - 1 are free for other runtimes: their entries last until
  # they are removed. In results, a `node` of 0 means that there is no such name. The empty environment is "default".

  put @0 (environment :Text, name :Text, node :UInt64, process :UInt64) -> ();
  # Fails if another process has the name, or if the process does not run.

  get @1 (environment :Text, name :Text) -> (node :UInt64, process :UInt64);

  remove @2 (environment :Text, name :Text) -> (node :UInt64, process :UInt64);
  # Returns the process that had the name.

  list @3 (environment :Text) -> (entries :List(Entry));

  struct Entry {
    name @0 :Text;
    node @1 :UInt64;
    process @2 :UInt64;
  }
}
