@0xf9d8a0180405d9ed;
# Topics. A message that is published to a topic reaches all subscribers on every node of the cluster, at most once, in no order across
# publishers.

interface Topic {
  publish @0 (msg :Data) -> stream;
  # Returns when the message has been sent.

  subscribe @1 (consumer :Consumer, buf :UInt16 = 32) -> ();
  # Delivers the messages that are published from now on, including those of this node, until the call is cancelled or the consumer fails.
  # Up to `buf` messages wait for a slow consumer. Further ones are dropped.

  name @2 () -> (name :Text);

  interface Consumer {
    consume @0 (msg :Data, lost :UInt64) -> stream;
    # `lost` is the number of messages dropped since the last delivered one.
  }
}

interface Router {
  join @0 (name :Text) -> (topic :Topic);
  # The name is 1 to 255 bytes of UTF-8 without control characters.
}
