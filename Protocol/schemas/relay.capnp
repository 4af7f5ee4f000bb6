@0xd1b7c5e3a4f09826;
# Connections between two peers that cannot reach each other, through a node that both can reach.

interface Relay {
  # The data is the same as on a direct connection. The TLS session is between the two peers, so the relay sees only ciphertext.

  connect @0 (peer :Text, back :Bytes) -> (forth :Bytes);
  # Connects to a peer of the cluster, given by its id in base58 or raw bytes. Data from the peer is written to `back`; data written to
  # `forth` is sent to it. The connection ends when either side releases its reference.

  reserve @1 (door :Relay);
  # For a caller that accepts no connections (a reservation in libp2p's circuit relay). Until the caller's session ends, the relay passes
  # each `connect` for it to `door`, and does not dial it. A later reservation replaces an earlier one.

  interface Bytes {
    write @0 (bytes :Data) -> stream;
  }
}
