@0xeb0d831668c6ed9f;
# Annotations for the generated C#. All are optional. None of them changes the encoding.

$namespace("Wetware.Schemas");

annotation namespace @0xeb0d831668c6eda0 (file) :Text;
# The namespace of all declarations in the file, such as "Wetware.Rpc". The default is the namespace on the generator's command line, or
# else the name of the file.

annotation name @0xeb0d831668c6eda1 (struct, field, union, group, enum, enumerant, interface, method, param, const) :Text;
# The C# name of a declaration or member. The default is derived from the schema's name.

enum TypeVisibility @0xeb0d831668c6edb0 {
  public @0;
  internal @1;
}

annotation typeVisibility @0xeb0d831668c6edb1 (file) :TypeVisibility;
# With `internal`, the file's types are internal, whatever the generator's options say.

# Schemas for Capnp.Net.Runtime may have the following annotations. They have no effect, because the generated code always declares
# nullability, and has no domain classes.

annotation nullableEnable @0xeb0d831668c6edb2 (file) :Bool;
annotation emitNullableDirective @0xeb0d831668c6edb3 (file) :Bool;
annotation emitDomainClassesAndInterfaces @0xeb0d831668c6edb4 (file) :Bool;
