@0xbf5147cbbecf40c1;
# The interface of the RPC benchmark's server. Its ids and ordinals are the same for all compared implementations, so every client works
# with every server.

interface Bench {
  ping @0 (x :UInt64) -> (x :UInt64);
  # The smallest call. Returns its parameter.

  next @1 () -> (node :Bench);
  # Returns a new capability with every call, to pipeline on.

  write @2 (data :Data) -> stream;
  # A part of a stream. It is counted and dropped.

  done @3 () -> (bytes :UInt64, calls :UInt64);
  # Returns how much was written since the last call. Answered after all earlier writes.

  echo @4 (data :Data) -> (data :Data);
  # Returns its parameter.

  put @5 (data :Data) -> ();
  # Like write, but an ordinary call. The caller limits the calls in flight.
}
