@0xd80891e2d4994e85;
# The providers of services in the cluster, by the name of the service.

using Sender = import "channel.capnp".Sender;

interface Registry {
  provide @0 (location :Location, ttl :UInt32) -> (registration :Registration);
  # Lists the location of a service on the queried node. The entry ends when the last reference to the registration is released, when the
  # connection of its provider or its node ends, or after `ttl` milliseconds, unless that is 0.

  findProviders @1 (service :Text, chan :Sender(Provider)) -> (nodes :UInt32, silent :UInt32);
  # Sends the entries of all nodes of the cluster as they arrive. Returns the number of nodes, and how many of them did not answer.

  list @2 (service :Text) -> (providers :List(Provider));
  # The entries of the queried node.

  interface Registration {
    renew @0 (ttl :UInt32) -> ();
    # Extends the entry to `ttl` milliseconds from now; 0 for no limit. Fails if the entry has already ended.
  }
}

struct Location {
  service @0 :Text;
  # 1 to 255 bytes of UTF-8 without control characters.

  meta @1 :List(Text);
  union {
    maddrs @2 :List(Multiaddr);
    anchor @3 :AnchorPath;
    custom @4 :AnyPointer;
    # For example a capability, which clients can call.
  }

  using Multiaddr = Data;
  using AnchorPath = Text;
}

struct Provider {
  location @0 :Location;
  node @1 :Data;
  # The raw bytes of the peer id of the node that lists the entry. The queried node has verified it.

  account @2 :Data;
  # The raw bytes of the peer id with which the provider logged in to that node.
}
