@0xc1a7d39e5b20f684;
# Two versions of one struct, with the changes that the language allows.

struct Old {
  number @0 :Int32 = 7;
  name @1 :Text;
  numbers @2 :List(UInt16);
  names @3 :List(Text);
  child @4 :Old;
  level @5 :Level;

  union {
    none @6 :Void;
    some @7 :Data;
  }

  enum Level { low @0; high @1; }
}

struct New {
  renamed @0 :Int32 = 7;

  title :union {
    name @1 :Text;
    code @8 :UInt64;
  }

  numbers @2 :List(Item);
  names @3 :List(Item);
  child @4 :New;
  level @5 :Level;

  union {
    none @6 :Void;
    some @7 :Data;
    many @9 :List(Data);
  }

  added @10 :Int64 = -1;
  note @11 :Text = "absent";

  struct Item { number @0 :UInt16; name @1 :Text; flag @2 :Bool = true; }
  enum Level { low @0; high @1; higher @2; }
}
