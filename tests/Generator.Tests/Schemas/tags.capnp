@0xb3c95d1e7a40f682;

using Json = import "/capnp/compat/json.capnp";

# Unions whose discriminators have no name.
struct Tags {
  nested :union $Json.discriminator() {
    a @0 :Int32;
    b @1 :Void;
  }

  flat :union $Json.discriminator() $Json.flatten() $Json.name("other") {
    c @2 :Int32;
    d @3 :Void;
    e @4 :Int32;
  }
}
