@0xe9169a2769716461;
# Queries on a peer's routing table. The peer executes them and streams the results.

struct Record {
  # The latest published data of a peer, as the queried node knows it.

  peer @0 :Text;
  # The peer id: in base58 after a login with `textPeerIds`, and otherwise the raw bytes of the multihash.

  server @1 :UInt64;
  # Identifies a run of the peer's process. It changes with every restart.

  seq @2 :UInt64;
  # The number of the heartbeat that contained this record.

  ttl @3 :UInt32;
  # How many milliseconds a heartbeat is valid.

  host @4 :Text;
  # The name of the host.

  meta @5 :List(Text);
  # Labels, each "key=value".

  addrs @6 :List(Data);
  # The addresses where the peer can be dialed, as binary multiaddrs.

  version @7 :Text;
  # The version of the peer's software; empty if it does not say.
}

struct Index {
  # A key of an index of the routing table.

  prefix @0 :Bool;
  # Whether the key also matches all keys that start with it.

  union {
    peer @1 :Text;
    # In base58. The index has the order of that text.

    server @2 :Text;
    # Sixteen lower-case hexadecimal digits; fewer for a prefix.

    host @3 :Text;
    meta @4 :Text;
    # "key=value"; the beginning of it for a prefix.
  }
}

struct Selector {
  union {
    all @0 :Void;
    match @1 :Index;
    from @2 :Index;
    # Starts at the first key that is not below this one.
  }
}

struct Constraint {
  union {
    limit @0 :UInt64;
    to @1 :Index;
    # Ends at this key, inclusive.

    filter @2 :Filter;
    # Skips the records that do not pass. The limit counts the others.
  }
}

struct Filter {
  # A label is compared with a number as a number. If the selector matches all values of that label, the first filter sorts by it.

  name @0 :Text;
  # The name of a label, or "peer", "server", "host", or "meta" for whole labels.

  relation @1 :UInt8;
  # 0: the same number, or a text with this prefix. 1 to 6: ==, !=, <, <=, >, >=.

  value @2 :Text;
}

interface View {
  lookup @0 (selector :Selector, constraints :List(Constraint)) -> (record :Record, found :Bool);
  # Returns the first matching record.

  iter @1 (handler :Handler, selector :Selector, constraints :List(Constraint)) -> ();
  # Streams all matching records from one snapshot of the table. Returns after the last one was delivered. A slow handler slows the stream.
  # Cancelling the call ends it.

  reverse @2 () -> (view :View);
  # Returns the same view in reverse order of the keys.

  follow @3 (follower :Follower, selector :Selector, constraints :List(Constraint)) -> ();
  # Streams the matching records, and then all changes to them, until the call is cancelled or the node stops. A slow follower receives
  # updates less often. Each one is the difference to the previous one, because the node keeps one snapshot per follower and no queue. With
  # a limit, the result is the first records at each moment.

  interface Handler {
    recv @0 (records :List(Record)) -> stream;
    # The next records of the result, at least one, in order.
  }

  interface Follower {
    recv @0 (changes :List(Change), isCurrent :Bool) -> stream;
    # The next changes. If isCurrent is true, the follower now has the complete result of one moment. All changes up to the first such call
    # are the initial records, in order. Later changes are in no particular order.
  }
}

struct Change {
  # A change in the result of a query.

  union {
    joined @0 :Record;
    # The record is new in the result.

    updated @1 :Record;
    # The content of the record has changed. A newer heartbeat alone is not a change.

    left @2 :Record;
    # The record is no longer in the result. Contains its last version.
  }
}
