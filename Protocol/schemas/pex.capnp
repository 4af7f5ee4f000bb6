@0xd6f3b9c2e8a74105;
# The sample of the cluster that a node keeps across restarts. The file starts with the eight bytes "ww-pex\r\n" and the CRC-32C of the
# rest, in four bytes, least significant first. The rest is packed.

struct Gossip {
  hop @0 :UInt64;
  # How many exchanges this record went through; zero for the sender's own.

  envelope @1 :Data;
  # A signed heartbeat of at most 2,048 bytes.
}

struct PexView {
  records @0 :List(Gossip);
}
