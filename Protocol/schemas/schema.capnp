@0xa93fc509624c72d9;
# The description of a schema. The capnp compiler passes it to its plugins, and programs load it to read messages without generated code.
# File id, names and ordinals are those of the published file (capnproto.org, schema.capnp of the 1.x releases), so the encoding is the
# same; the comments are our own.

$import "/capnp/c++.capnp".namespace("capnp::schema");

using Id = UInt64;
# Identifies a declaration permanently. The top bit is always set.

struct Node {
  # A declaration.

  id @0 :Id;
  # Its id.

  displayName @1 :Text;
  # The file, the scopes and the name, for people.

  displayNamePrefixLength @2 :UInt32;
  # The number of bytes in displayName before the declaration's own name.

  scopeId @3 :Id;
  # The enclosing declaration; zero for a file, and for the struct of a method's parameter list.

  parameters @32 :List(Parameter);
  # Its own type parameters.

  isGeneric @33 :Bool;
  # Whether it or an enclosing declaration has type parameters.

  struct Parameter {
    # A type parameter.

    name @0 :Text;
    # Its name.
  }

  nestedNodes @4 :List(NestedNode);
  # The nested declarations, without groups.

  struct NestedNode {
    # A declaration inside another.

    name @0 :Text;
    # Its name there.

    id @1 :Id;
    # Its id.
  }

  annotations @5 :List(Annotation);
  # Its annotations.

  union {
    file @6 :Void;
    # A schema file.

    struct :group {
      # A struct or a group.

      dataWordCount @7 :UInt16;
      # Words of the data section.

      pointerCount @8 :UInt16;
      # Pointers of the pointer section.

      preferredListEncoding @9 :ElementSize;
      # The encoding of a list of it, if that were the smallest possible.

      isGroup @10 :Bool;
      # Whether it is part of the enclosing struct.

      discriminantCount @11 :UInt16;
      # The number of members of its union; zero, or at least two.

      discriminantOffset @12 :UInt32;
      # The offset of the union's tag, in units of 16 bits.

      fields @13 :List(Field);
      # Its fields by ordinal.
    }

    enum :group {
      # An enum.

      enumerants @14 :List(Enumerant);
      # Its values by number.
    }

    interface :group {
      # An interface.

      methods @15 :List(Method);
      # Its methods by ordinal.

      superclasses @31 :List(Superclass);
      # Its base interfaces.
    }

    const :group {
      # A constant.

      type @16 :Type;
      # Its type.

      value @17 :Value;
      # Its value.
    }

    annotation :group {
      # An annotation's declaration.

      type @18 :Type;
      # The type of its value.

      targetsFile @19 :Bool;
      targetsConst @20 :Bool;
      targetsEnum @21 :Bool;
      targetsEnumerant @22 :Bool;
      targetsStruct @23 :Bool;
      targetsField @24 :Bool;
      targetsUnion @25 :Bool;
      targetsGroup @26 :Bool;
      targetsInterface @27 :Bool;
      targetsMethod @28 :Bool;
      targetsParam @29 :Bool;
      targetsAnnotation @30 :Bool;
    }
  }

  startByte @34 :UInt32;
  # Where its text starts in its file.

  endByte @35 :UInt32;
  # Where its text ends.

  struct SourceInfo {
    # Information from the schema's text that does not affect its meaning.

    id @0 :Id;
    # The declaration it is about.

    docComment @1 :Text;
    # The comment on it.

    members @2 :List(Member);
    # The comments on its fields, enumerants or methods, in the order of those lists.

    startByte @3 :UInt32;
    # Where its text starts in its file.

    endByte @4 :UInt32;
    # Where its text ends.

    struct Member {
      # Information from the text about a member.

      docComment @0 :Text;
      # The comment on it.
    }
  }
}

struct Field {
  # A field of a struct.

  name @0 :Text;
  # Its name.

  codeOrder @1 :UInt16;
  # Its position in the text.

  annotations @2 :List(Annotation);
  # Its annotations.

  const noDiscriminant :UInt16 = 0xffff;
  # Marks a field outside unions.

  discriminantValue @3 :UInt16 = Field.noDiscriminant;
  # The union tag that selects it.

  union {
    slot :group {
      # A field with its own offset.

      offset @4 :UInt32;
      # The offset from the start of its section, in units of its own size.

      type @5 :Type;
      # Its type.

      defaultValue @6 :Value;
      # Its value if its bits are all zero.

      hadExplicitDefault @10 :Bool;
      # Whether the text states the default.
    }

    group :group {
      # A group of fields.

      typeId @7 :Id;
      # The struct that represents the group.
    }
  }

  ordinal :union {
    implicit @8 :Void;
    # The text states no ordinal (a group).

    explicit @9 :UInt16;
    # The number after the @.
  }
}

struct Enumerant {
  # A value of an enum; its number is its position.

  name @0 :Text;
  # Its name.

  codeOrder @1 :UInt16;
  # Its position in the text.

  annotations @2 :List(Annotation);
  # Its annotations.
}

struct Superclass {
  # An interface that another one extends.

  id @0 :Id;
  # The interface.

  brand @1 :Brand;
  # Its type arguments.
}

struct Method {
  # A method of an interface; its ordinal is its position.

  name @0 :Text;
  # Its name.

  codeOrder @1 :UInt16;
  # Its position in the text.

  implicitParameters @7 :List(Node.Parameter);
  # Its own type parameters, which callers never state.

  paramStructType @2 :Id;
  # The struct of its parameters.

  paramBrand @5 :Brand;
  # That struct's type arguments.

  resultStructType @3 :Id;
  # The struct of its results.

  resultBrand @6 :Brand;
  # That struct's type arguments.

  annotations @4 :List(Annotation);
  # Its annotations.
}

struct Type {
  # A type.

  union {
    void @0 :Void;
    bool @1 :Void;
    int8 @2 :Void;
    int16 @3 :Void;
    int32 @4 :Void;
    int64 @5 :Void;
    uint8 @6 :Void;
    uint16 @7 :Void;
    uint32 @8 :Void;
    uint64 @9 :Void;
    float32 @10 :Void;
    float64 @11 :Void;
    text @12 :Void;
    data @13 :Void;

    list :group {
      elementType @14 :Type;
      # The type of the elements.
    }

    enum :group {
      typeId @15 :Id;
      brand @21 :Brand;
    }

    struct :group {
      typeId @16 :Id;
      brand @22 :Brand;
    }

    interface :group {
      typeId @17 :Id;
      brand @23 :Brand;
    }

    anyPointer :union {
      # A pointer to an object of unknown type.

      unconstrained :union {
        anyKind @18 :Void;
        # Anything.

        struct @25 :Void;
        # Any struct.

        list @26 :Void;
        # Any list.

        capability @27 :Void;
        # Any capability.
      }

      parameter :group {
        # A type parameter of an enclosing declaration.

        scopeId @19 :Id;
        # The declaration.

        parameterIndex @20 :UInt16;
        # The index of the parameter.
      }

      implicitMethodParameter :group {
        # A type parameter of the method.

        parameterIndex @24 :UInt16;
        # The index of the parameter.
      }
    }
  }
}

struct Brand {
  # The type arguments in a reference to a generic declaration.

  scopes @0 :List(Scope);
  # The arguments by declaration. Parameters of missing declarations are not bound.

  struct Scope {
    # The arguments for one declaration's parameters.

    scopeId @0 :Id;
    # The declaration.

    union {
      bind @1 :List(Binding);
      # The arguments, in order.

      inherit @2 :Void;
      # The reference is inside the declaration and uses the same arguments.
    }
  }

  struct Binding {
    # One argument.

    union {
      unbound @0 :Void;
      # Anything.

      type @1 :Type;
      # This type, which must be a pointer type.
    }
  }
}

struct Value {
  # A constant, a default or an annotation's value.

  union {
    void @0 :Void;
    bool @1 :Bool;
    int8 @2 :Int8;
    int16 @3 :Int16;
    int32 @4 :Int32;
    int64 @5 :Int64;
    uint8 @6 :UInt8;
    uint16 @7 :UInt16;
    uint32 @8 :UInt32;
    uint64 @9 :UInt64;
    float32 @10 :Float32;
    float64 @11 :Float64;
    text @12 :Text;
    data @13 :Data;

    list @14 :AnyPointer;
    # The list itself.

    enum @15 :UInt16;
    # The enumerant's number.

    struct @16 :AnyPointer;
    # The struct itself.

    interface @17 :Void;
    # The only interface value is null.

    anyPointer @18 :AnyPointer;
    # The object itself.
  }
}

struct Annotation {
  # An annotation on a declaration.

  id @0 :Id;
  # Its declaration.

  brand @2 :Brand;
  # That declaration's type arguments.

  value @1 :Value;
  # The value it was given.
}

enum ElementSize {
  # How a list encodes its elements.

  empty @0;
  bit @1;
  byte @2;
  twoBytes @3;
  fourBytes @4;
  eightBytes @5;
  pointer @6;
  inlineComposite @7;
}

struct CapnpVersion {
  # A version of the compiler.

  major @0 :UInt16;
  minor @1 :UInt8;
  micro @2 :UInt8;
}

struct CodeGeneratorRequest {
  # What a plugin reads from its standard input.

  capnpVersion @2 :CapnpVersion;
  # The version of the compiler; null before 0.6.

  nodes @0 :List(Node);
  # All declarations of the requested files, and those that they use.

  sourceInfo @3 :List(Node.SourceInfo);
  # The comments on them; null before 0.9.

  requestedFiles @1 :List(RequestedFile);
  # The files for which to generate code.

  struct RequestedFile {
    # A file from the command line.

    id @0 :Id;
    # Its node.

    filename @1 :Text;
    # Its path on the command line.

    imports @2 :List(Import);
    # The imported files that it uses.

    struct Import {
      # An import.

      id @0 :Id;
      # The imported file.

      name @1 :Text;
      # Its name in the import statement.
    }

    fileSourceInfo @3 :FileSourceInfo;
    # Information from the file's text, for editors.

    struct FileSourceInfo {
      identifiers @0 :List(Identifier);
      # The names in the text.

      struct Identifier {
        # A range of bytes, and what it refers to.

        startByte @0 :UInt32;
        endByte @1 :UInt32;

        union {
          typeId @2 :UInt64;

          member :group {
            parentTypeId @3 :UInt64;
            ordinal @4 :UInt16;
          }
        }
      }
    }
  }
}
