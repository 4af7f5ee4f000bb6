@0xe3b1a6f49c27d85b;
# Recurring publishes, as they are stored in keys and passed to `QueueService`. Times are Unix milliseconds, and 0 stands for none.

struct Definition {
  name @0 :Text;
  queue @1 :Text;
  cron @2 :Text;
  # Empty for an interval.

  intervalMilliseconds @3 :UInt64;
  timeZone @4 :Text;
  missed @5 :Missed;
  enum Missed { latest @0; skip @1; all @2; }

  payload @6 :Data;
  headers @7 :Data;
  # Encoded like those of a message.

  group @8 :Text;
  # The message group; empty for none.

  skipWhileUnfinished @9 :Bool;
  # From cluster level 9 on.
}

struct Status {
  definition @0 :Definition;
  isPaused @1 :Bool;
  cursor @2 :UInt64;
  # Every occurrence up to this time has been published or skipped.

  last @3 :UInt64;
  # The last occurrence that was published.

  published @4 :UInt64;
  problem @5 :Text;
  quota @6 :Int64 = -1;
  # The quota of the account that has set it, in bytes; negative for none.

  next @7 :UInt64;
  # Only in answers, because it depends on the rules of the time zone.

  owner @8 :Data;
  # The peer id of the account that has set it last. It only informs assessments: the leader publishes with its own rights.

  skipped @9 :UInt32;
  # The occurrences that `skipWhileUnfinished` has left out.
}

struct Change {
  name @0 :Text;
  union {
    set @1 :Definition;
    pause @2 :Void;
    resume @3 :Void;
    remove @4 :Void;
  }
}
