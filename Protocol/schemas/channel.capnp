@0x872a451f9aa74ebf;
# Channels pass values from senders to receivers, in order. Each value goes to exactly one receiver. Ids and methods are those of Wetware's
# schema. The limits, the fields `more`, and the permission to create channels, are specific to this project.

interface Closer {
  close @0 ();
  # Closes the channel for new values. Buffered values can still be received. Waiting sends fail. Fails if the channel is already closed.
}

interface Sender(T) {
  send @0 (value :T, more :List(Data)) -> (more :UInt32);
  # Returns when a receiver has the value, or when it is in the buffer. If the call is cancelled before that, nothing is sent. Fails with
  # the reason "the channel is closed" if it is. If the buffer takes the value at once, it also takes as many of `more` as fit, in their
  # order. The result has their number.
}

interface Recver(T) {
  recv @0 (more :UInt32) -> (value :T, more :List(Data));
  # Waits for the oldest value. If the call is cancelled before it has one, no value is lost. Fails with the reason "the channel is closed"
  # if it is closed and empty. It also takes up to `more` values that follow in the buffer, as far as they are data and have 64 KiB in all.
}

interface SendCloser(T) extends(Sender(T), Closer) {
  newSender @0 () -> (sender :Sender(T));
  # Returns a reference that can only send. The methods below are similar.

  newCloser @1 () -> (closer :Closer);
}

interface Chan(T) extends(SendCloser(T), Recver(T)) {
  # A channel with all its operations. It ends with its last reference, and its buffered values are lost.

  newSendCloser @0 () -> (sendCloser :SendCloser(T));
  newRecver @1 () -> (recver :Recver(T));
}

interface Channels {
  # Creates channels in the memory of a node.

  make @0 (items :UInt32, bytes :UInt64) -> (chan :Chan(AnyPointer));
  # The buffer has room for `items` values with `bytes` bytes in total. Without items, a send waits for a receiver. 0 bytes means the node's
  # limit.
}
