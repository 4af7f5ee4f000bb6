@0xefb5a91f96d44de3;
# Shared registers. Each node of the cluster has a tree of them: /<peer id>/some/path.

using Process = import "process.capnp".Process;
using Session = import "session.capnp".Session;

interface Anchor {
  # A register and its children. The holder of an anchor can reach its children, but not its parent.

  ls @0 () -> (children :List(Child));
  # Ordered by name.

  walk @1 (path :Text) -> (anchor :Anchor);
  # Creates missing anchors. An anchor exists as long as it has a value, a reference to it, or an existing child.

  cell @2 () -> (loader :Loader, storer :Storer, swapper :Swapper);
  # The loader is the permission to read, the storer the permission to write, and the swapper both. What was not granted is null.

  struct Child {
    anchor @0 :Anchor;
    name @1 :Text;
  }

  struct Value {
    union {
      null @0 :Void;
      data @1 :Data;
      process @2 :Process;
      cap @3 :Capability;
      session @4 :Session;
      # The capabilities for a node. Only the anchor of a node contains a session, and it cannot be stored.
    }
  }

  interface Loader {
    load @0 () -> (value :Value, version :UInt64);
    # The version changes with every store. It is 0 if nothing was ever stored.
  }

  interface Storer {
    store @0 (value :Value, overwrite :Bool) -> (succeeded :Bool);
    # Fails if there is a value and `overwrite` is false. Storing null clears the value.
  }

  interface Swapper {
    swap @0 (new :Value) -> (old :Value);
    compareAndSwap @1 (old :Value, new :Value) -> (swapped :Bool);
    # Data is compared by its bytes. Capabilities are equal if they are known to be the same object.

    update @2 (version :UInt64, new :Value) -> (updated :Bool);
    # Stores the value if the current one still has this version.
  }
}
