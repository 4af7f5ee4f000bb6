@0xe4a19f27c8b3605d;
# Content by its id. A blob is a file of UnixFS: one raw block, or a tree of dag-pb blocks over raw ones. Ids are binary CIDs of version 1.

interface BlobStore {
  put @0 (cid :Data, block :Data) -> ();
  # Adds a block to the cache of the node.

  get @1 (cid :Data, root :Data) -> (block :Data);
  # Returns a verified block of the blob `root`, from any node that has it. Without `root`, only this node is searched.

  pin @2 (root :Data, replicas :UInt32) -> (holders :UInt32);
  # Makes the cluster keep a blob on so many nodes. Returns when they have it on disk, with their number, which is lower in a small cluster.

  remove @3 (root :Data) -> (wasPinned :Bool);
  # Ends the pin, and deletes the blocks that no other pinned blob contains.

  list @4 () -> (pins :List(Entry));

  settle @5 (root :Data, isRemoved :Bool) -> ();
  # Asks this node to hold a pinned blob, or to delete a removed one. It fails unless the replicated pins say the same.

  checkRemove @6 (root :Data) -> (pin :Entry, staysPinned :Bool);
  # Fails like `remove`, and changes nothing. `pin` is null if there is none. Releases up to 0.6.3 lack it.

  struct Entry {
    root @0 :Data;
    size @1 :UInt64;
    replicas @2 :UInt32;
  }
}
