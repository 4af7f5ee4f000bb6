@0xd6f1c2a39b8e4750;

interface Weather {
  station @0 (name :Text) -> (station :Station);
}

interface Station {
  read @0 () -> (celsius :Float64);
  watch @1 (count :Int32, sink :Sink) -> ();
}

interface Sink {
  push @0 (celsius :Float64) -> stream;
}

interface Rounder {
  push @0 (celsius :Float64) -> stream;
  done @1 () -> ();
  read @2 (sink :Sink) -> ();
}
