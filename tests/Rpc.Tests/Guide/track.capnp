@0xc4e81b7a5d3f9206;

struct Track {
  name @0 :Text;
  points @1 :List(Point);
}

struct Point {
  x @0 :Int32;
  y @1 :Int32;
}
