@0xbdf87d7bb8304e81;
# Annotations for generated C++.
# From github.com/capnproto/capnproto, c++/src/capnp/c++.capnp, without its comments. MIT licence: see schemas/capnp/LICENSE.

$namespace("capnp::annotations");

annotation namespace(file): Text;
annotation name(field, enumerant, struct, enum, interface, method, param, group, union): Text;

annotation allowCancellation(interface, method, file) :Void;
