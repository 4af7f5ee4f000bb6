@0xb8630836983feed7;
# Capabilities that can be saved and restored.
# From github.com/capnproto/capnproto, c++/src/capnp/persistent.capnp, without its comments. MIT licence: see schemas/capnp/LICENSE.

$import "/capnp/c++.capnp".namespace("capnp");

interface Persistent@0xc8cb212fcd9f5691(SturdyRef, Owner) {
  save @0 SaveParams -> SaveResults;

  struct SaveParams {
    sealFor @0 :Owner;
  }
  struct SaveResults {
    sturdyRef @0 :SturdyRef;
  }
}

annotation persistent(interface, field) :Void;
