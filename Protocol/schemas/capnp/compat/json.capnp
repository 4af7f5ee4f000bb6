@0x8ef99297a43a5e34;
# JSON values, and annotations for the JSON form of structs.
# From github.com/capnproto/capnproto, c++/src/capnp/compat/json.capnp, without its comments. MIT licence: see schemas/capnp/LICENSE.

$import "/capnp/c++.capnp".namespace("capnp::json");

struct Value {
  union {
    null @0 :Void;
    boolean @1 :Bool;
    number @2 :Float64;
    string @3 :Text;
    array @4 :List(Value);
    object @5 :List(Field);

    call @6 :Call;

    raw @7 :Text;
  }

  struct Field {
    name @0 :Text;
    value @1 :Value;
  }

  struct Call {
    function @0 :Text;
    params @1 :List(Value);
  }
}

annotation name @0xfa5b1fd61c2e7c3d (field, enumerant, method, group, union) :Text;

annotation flatten @0x82d3e852af0336bf (field, group, union) :FlattenOptions;

struct FlattenOptions {
  prefix @0 :Text = "";
}

annotation discriminator @0xcfa794e8d19a0162 (struct, union) :DiscriminatorOptions;

struct DiscriminatorOptions {
  name @0 :Text;

  valueName @1 :Text;
}

annotation base64 @0xd7d879450a253e4b (field) :Void;

annotation hex @0xf061e22f0ae5c7b5 (field) :Void;

annotation notification @0xa0a054dea32fd98c (method) :Void;
