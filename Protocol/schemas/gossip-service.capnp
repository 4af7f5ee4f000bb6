@0x822bc48580a18bbc;
# Carries membership frames between two connected peers.

interface Gossip {
  deliver @0 (frame :Data) -> stream;
  # A frame of the membership protocol. It is authenticated by its content. Lost frames are not an error.
}
