@0xf4e0d4c6a1d2b95e;
# The frames of the membership protocol. A frame on the wire is a header, the packed Frame in AES-256-GCM, and a tag of sixteen bytes that covers
# both. The header is a byte for the kind, the keys, the sender's short name (the last eight bytes of its peer id) and a varint that the sender
# never repeats:
#
#   2 keys from number      Sealed with the session keys of both peers: the number of the receiver's in the upper four bits, of the sender's in
#                           the lower four.
#   3 session from number   Sealed with the sender's session key, which follows, and the receiver's identity.
#   1 from                  Not sealed. Sent over secure connections only.
#
# A key is HKDF-SHA256 of an ECDH on P-256, for the purpose "ww-frame/" and the namespace.

struct Frame {
  ping @0 :UInt32;
  # The number of a probe that must be answered; zero for none.

  ack @1 :UInt32;
  # The number of the probe that this frame answers; zero for none.

  fingerprint @2 :UInt32;
  # The fingerprint of the sender's view: the exclusive or of a hash of each member's short name, number and server.

  viewCount @3 :UInt32;
  # The number of members in the sender's view; zero if there is no fingerprint.

  prune @4 :Bool;
  # Asks the receiver to send digests instead of records.

  graft @5 :Bool;
  # Asks the receiver to send records again.

  pullAt @6 :UInt32;
  # Requests a page of the receiver's view from this place on, counted from one; zero for none.

  pageNext @7 :UInt32;
  # If this frame is a page: the start of the next one, or 0xffffffff after the last page. Zero if it is not a page.

  records @8 :List(Data);
  # Signed envelopes of heartbeats.

  words @9 :List(Word);
  # Statements about members.

  have @10 :List(Digest);
  # Records that the sender has.

  want @11 :List(UInt64);
  # Short names of members whose records the sender requests.

  sync @12 :List(SyncRange);
  # Parts of the sender's view, for comparison.

  messages @13 :List(Data);
  # Signed envelopes of topic messages.

  messagesHave @14 :List(MessageId);
  messagesWant @15 :List(MessageId);

  samples @16 :List(Sample);
  # One half of an exchange of samples: some of the sender's sampled records, and its own record with hop zero.

  sampleAnswer @17 :Bool;
  # Whether the samples are the answer to the receiver's.
}

struct Sample {
  tail @0 :UInt64;
  seqLow @1 :UInt32;

  hop @2 :UInt32;
  # How many exchanges the record went through.

  envelope @3 :Data;
  # The signed heartbeat, at most 2,048 bytes. Empty for members, because all members have their records.
}

struct Word {
  subject @0 :UInt64;
  # The short name of the member.

  seq @1 :UInt64;
  # The number of the member's record.

  age @2 :UInt32;
  # For vouch: the age of the evidence in milliseconds.

  kind @3 :Kind;

  enum Kind {
    reach @0;
    vouch @1;
    alert @2;
    dead @3;
    buried @4;
  }
}

struct Digest {
  tail @0 :UInt64;
  seqLow @1 :UInt32;
}

struct SyncRange {
  depth @0 :UInt8;
  # The number of digits (of four bits) that the members' short names share.

  prefix @1 :UInt64;
  # Those digits.

  prints @2 :List(UInt32);
  # The fingerprints of the sixteen sub-parts, or empty.

  digests @3 :List(Digest);
  # The members, if there are no fingerprints.
}

struct MessageId {
  origin @0 :UInt64;
  number @1 :UInt64;
}

struct TopicMessage {
  # Sealed in an envelope of domain "ww-topic/" and the namespace, and of payload type 1f 03.

  topic @0 :Text;
  number @1 :UInt64;
  data @2 :Data;
}
