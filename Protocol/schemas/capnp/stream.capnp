@0x86c366a91393f3f8;
# The result of streaming methods.
# From github.com/capnproto/capnproto, c++/src/capnp/stream.capnp, without its comments. MIT licence: see schemas/capnp/LICENSE.

$import "/capnp/c++.capnp".namespace("capnp");

struct StreamResult @0x995f9a3377c0b16e {
}
