@0xe4b7a90c3d1f5826;
# What the calculator sample of the C++ implementation speaks: the same ids and ordinals.

interface Evaluator @0x97983392df35cc36 {
  evaluate @0 (term :Term) -> (result :Result);
  define @1 (arity :Int32, body :Term) -> (operation :Operation);

  builtIn @2 (index :UInt16) -> (operation :Operation);
  # In the order + - * /.
}

interface Result @0xc3e69d34d3ee48d2 {
  get @0 () -> (number :Float64);
}

interface Operation @0xede83a3d96840394 {
  apply @0 (arguments :List(Float64)) -> (number :Float64);
}

struct Term {
  union {
    number @0 :Float64;
    earlier @1 :Result;
    argument @2 :UInt32;
    application :group {
      operation @3 :Operation;
      terms @4 :List(Term);
    }
  }
}
