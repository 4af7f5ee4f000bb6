@0x8f5d14e1c273738d;
# A stream of bytes as a capability.
# From github.com/capnproto/capnproto, c++/src/capnp/compat/byte-stream.capnp, without its comments. MIT licence: see schemas/capnp/LICENSE.

using Cxx = import "/capnp/c++.capnp";
$Cxx.namespace("capnp");
$Cxx.allowCancellation;

interface ByteStream {
  write @0 (bytes :Data) -> stream;

  end @1 ();

  getSubstream @2 (callback :SubstreamCallback,
                   limit :UInt64 = 0xffffffffffffffff) -> (substream :ByteStream);

  startTls @3 (expectedServerHostname :Text) -> stream;

  interface SubstreamCallback {
    ended @0 (byteCount :UInt64);

    reachedLimit @1 () -> (next :ByteStream);
  }
}
