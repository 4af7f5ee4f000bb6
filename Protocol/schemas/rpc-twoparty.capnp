@0xa184c7885cdaf2a1;
# The types that rpc.capnp leaves to the network, for a network of two vats. File id, names and ordinals are those of the published protocol
# (capnproto.org, rpc-twoparty.capnp); the comments are our own.

$import "/capnp/c++.capnp".namespace("capnp::rpc::twoparty");

enum Side {
  server @0;
  # The vat that accepted the connection.

  client @1;
  # The vat that opened the connection.
}

struct VatId {
  # One of the two vats.

  side @0 :Side;
}

struct ProvisionId {
  # Between two vats, a provision is part of a join.

  joinId @0 :UInt32;
  # The join.
}

struct RecipientId {}
# There is no third vat that could receive a capability.

struct ThirdPartyCapId {}
# There is no third vat that could host a capability.

struct JoinKeyPart {
  # One part of a join.

  joinId @0 :UInt32;
  # Chosen by the vat that joins.

  partCount @1 :UInt16;
  # The number of parts.

  partNum @2 :UInt16;
  # The number of this part, from zero.
}

struct JoinResult {
  # The outcome of a join.

  joinId @0 :UInt32;
  # The join.

  succeeded @1 :Bool;
  # Whether all parts refer to one object.

  cap @2 :AnyPointer;
  # That object.
}
