@0xb6ab0a1b92ef4d7c;
# The data that a peer publishes about itself. Sealed in a libp2p signed envelope of domain "ww-heartbeat/" and the cluster's namespace, and
# of payload type 1f 02. So a record is invalid in another cluster.

struct Heartbeat {
  ttl @0 :UInt32;
  # How many milliseconds the heartbeat is valid; zero means ten seconds.

  server @1 :UInt64;
  # Identifies a run of the peer's process.

  host @2 :Text;
  # The name of the host.

  meta @3 :List(Text);
  # Labels, each "key=value".

  seq @4 :UInt64;
  # The number of this heartbeat. The higher number is newer; if they are equal, the higher server.

  addrs @5 :List(Data);
  # The addresses where the peer can be dialed, as binary multiaddrs. Those with unknown protocols are skipped.

  leaving @6 :Bool;
  # The peer is leaving. Other members stop calling it.

  certificate @7 :Data;
  # The membership certificate of the peer; null in clusters without an authority.

  session @8 :Data;
  # The number of the peer's session key, from 1 to 15, and the key: the two coordinates of a point on P-256. Frames are sealed with it.

  exchange @9 :Data;
  # A key on P-256, as the coordinates of its point: with it, a member that the peer may not know agrees on a secret with the peer. Null if
  # the peer's identity is such a key itself.

  lineage @10 :List(UInt64);
  # The id of the cluster whose replicated data the peer has, then those of the clusters from which it was recovered, the latest first. A
  # single zero: the peer has no data. Null: it does not know yet.

  written @11 :Bool;
  # Whether clients have ever written something to that cluster.

  version @12 :Text;
  # The version of the peer's software, for people; at most 64 bytes.

  ttlIsSet @13 :Bool;
  # The user has chosen the TTL, so routing tables keep the peer for that long after it falls silent. Any TTL but ten seconds implies it.
}
