@0xc1a2b3c4d5e6f708;  # The corners of the schema language.

using Json = import "/capnp/compat/json.capnp";
using import "/capnp/persistent.capnp".Persistent;
$any(1.5);

annotation any(*) :Float32;
annotation point @0xc1a2b3c4d5e6f709 (field, param,) :Point $any(-inf);
enum Mood { b @1 $any(nan); a @0; struct @2; } # Late, with ä.

struct Point { x @0 :Int16 = -0x10; y @1 :UInt8 = 017; mood @2 :Mood = b; next @3 :Point = (x = 1, next = 7); }

struct Map(K, V) {
  using Key = K;
  using Entries = List(Entry);
  using Flipped = Map(V, K);
  annotation tag(struct) :V;
  const none :Entries = [];
  struct Entry { key @0 :K; value @1 :V; enum Side { left @0; } }
  entries @0 :Entries;
  self @1 :Map;
  flipped @2 :Flipped.Entry.Side;
}

struct Old $Map(Text, Data).tag(0x"00 ff") {
  before @0 :Bool = true;
  choice @2! :union { first @1 :UInt8; second @3 :Float64 = 1e-3 $point(x = .small); }
  union {
    union @4 :Map(Text, Point).Key = "a\n\x41\101" "b" $Json.name("u");
    inner :group { any @5 :AnyPointer = .origin; lists @6 :List(List(Void)) = [[void], []]; }
  }
  unbound @7 :Map.Entries;
  caps @8 :List(Capability);
}

const small :Int8 = -128;
const wide :Float64 = .small;
const origin :Point = ();
const lines :Text =
  `one # not a comment
  `two
;
const map :Map(Text, Point) = (entries = [(key = .lines, value = (mood = struct)), "only a key"]);
const old :Old = (before = false, choice = 3, inner = (any = .map));
const bits :List(Bool) = [true, false, true];

interface Base(T) { put @0 (value :T, hint :Text = null $point(3)) -> stream; }
interface Store extends(Base(Point)) {
  named @1 [A] Map(A, Text) -> Point;
  own @0 [A, B] (a :A) -> (map :Map(A, B));
  # Its comment.

  # Not its comment.
  bare @2 ();
}
