@0xe3a91c5d7b20f648;
# Uploads whose caller decides what each call does. StoreServer.cs and store.c++ serve them alike.

using Cxx = import "/capnp/c++.capnp";
$Cxx.allowCancellation;

enum Act {
  succeed @0;
  fail @1;
  failOverloaded @2;
  failDisconnected @3;
  failUnimplemented @4;
}

interface Store {
  open @0 (n :UInt32, act :Act, waits :Bool, isPromise :Bool) -> (upload :Upload);
  # A call that waits acts at the next `proceed`. With `isPromise`, it returns a promise at once, which acts then.

  proceed @1 () -> ();

  log @2 () -> (lines :Text);
  # What the uploads have done since the last call. Each line starts with the number of the call that opened its upload.
}

interface Upload {
  append @0 (n :UInt32, act :Act, waits :Bool) -> stream;
  finish @1 (n :UInt32, act :Act, waits :Bool) -> (chunks :UInt32);
}

interface Feed {
  send @0 (sink :Items, count :UInt32) -> ();
}

interface Items {
  push @0 (n :UInt32) -> stream;
  done @1 () -> ();
  complain @2 (reason :Text) -> ();
}
