@0xd1f7a2c3b4e59687;
# The interfaces for the tests of the RPC protocol: callbacks, promises, failures, order, tail calls, cancellation, streams.

interface Counter {
  # Counts its calls, to check their order.
  next @0 (expected :UInt32) -> (n :UInt32);
  # Returns the number of earlier calls.
}

struct Held {
  cap @0 :Counter;
}

interface Worker {
  echoCap @0 (cap :Counter) -> (cap :Counter);
  # Returns its parameter.

  callBack @1 (cap :Counter, times :UInt32) -> (last :UInt32);
  # Calls it.

  fail @2 (type :UInt16, reason :Text) -> ();
  # Throws.

  hang @3 () -> ();
  # Returns only when canceled.

  self @4 () -> (worker :Worker);
  # Returns itself, but only after `open` was called.

  open @5 () -> ();
  # Lets `self` return.

  hold @6 (cap :Counter) -> ();
  # Keeps a reference.

  held @7 () -> Held;
  # Returns that reference.

  tail @8 (to :Worker) -> Held;
  # Calls `held` of another worker as a tail call.

  sink @9 (n :UInt32, data :Data) -> stream;
  # Records the order of the calls. Fails if n is out of order.

  total @10 () -> (bytes :UInt64, calls :UInt32);
  # The total of all calls to `sink`.

  promise @11 () -> (cap :Counter);
  # Returns a promise that `fulfill` resolves.

  fulfill @12 (cap :Counter) -> ();
  # Resolves the promise. Breaks it if `cap` is null.
}
