@0xd468f5292d3aeb6f;
# The replicated machine of queues and keys: its commands, which are log entries, its replies, and queries, which need no log entry.

struct Command {
  session @0 :UInt64;
  # A command session; 0 for none. A command of a session takes effect once, even if it is applied several times.

  sequence @1 :UInt64;
  # Counts the session's commands from 1. The number of unanswered commands is limited to a window.

  union {
    tick @2 :Void;
    # Only advances the clock, as every command does: the leader stamps commands with the time.

    openSession @3 :Void;
    # `sequence` can be a random number, which becomes a part of the session's number. Then others cannot guess it.

    closeSession @4 :Void;

    createQueue :group {
      name @5 :Text;
      dedupe @6 :Bool;
      # Every message needs a key. A key can be used only once.

      attemptsMax @7 :UInt32;
      # The number of leases that can end without an ack before a message is dead; 0 for no limit.

      acceptedMax @8 :UInt64;
      # The number of messages that the queue accepts in its lifetime; 0 for no limit.

      messagesMax @9 :UInt64;
      # The number of messages that can exist at the same time; 0 for the machine's limit.

      retention @19 :Retention;
      # Null if the queue removes nothing by itself.

      isProvisional @41 :Bool;
      # From cluster level 11 on: the creator leaves the options to an owner, who can still switch deduplication on.
    }

    transact @10 :List(Operation);
    # Either all operations are performed or none.

    lease :group {
      queue @11 :UInt32;
      count @12 :UInt32;
      visibility @13 :UInt32;
      # Milliseconds until the lease expires.

      bytes @14 :UInt32;
      # The most payload bytes; 0 for the machine's limit. The first message is returned whatever its size.

      idleOnly @20 :Bool;
      # Only from lanes that have no lease.

      sharing @27 :UInt8;
      # What else the consumer holds. 0: it does not say; 1: nothing until these leases end; 2: nothing yet; 3: other leases. From cluster
      # level 2 on, a message whose lease has expired is leased alone to a consumer that says it. A lease that was not alone is no attempt
      # if it expires. From level 9 on, only a second expiry isolates a message, and 4 means 1 if no ready message is left, and otherwise 2.
      # From level 10 on, isolated messages are leased several at a time, and each further expiry halves their number.

      reportsBacklog @33 :Bool;
      # From cluster level 9 on, `failed` of the reply tells whether ready messages are left.

      application @40 :UInt32;
      # The CRC-32C of the name of the consumer's application, but at least 2; 0 for none. From cluster level 11 on, the queue records it.

      mayWait @43 :Bool;
      # The consumer prefetches. From cluster level 11 on, a queue with limits then gives only as many messages as leave it far from them.
      # If that is none, `failed` of the reply is 5.

      runLength @44 :UInt16;
      # With `mayWait`, from cluster level 11 on: if fewer than `count` messages are ready, up to this many later messages of its group can
      # follow each of them. They count towards `count`.
    }

    purge :group {
      # Removes messages in any state, the oldest first, up to the machine's limit for one command.

      queue @15 :UInt32;
      below @16 :UInt64;
      # Messages at this offset or later stay.
    }

    deleteQueue @17 :UInt32;
    # Removes a queue with its messages and keys. Its number is never used again. A queue with more messages than one command can remove
    # must be purged first.

    across :group {
      # A transaction that publishes to queues of other placement groups. The machine rejects it. The node of the client turns it into a
      # `transact` that publishes to outboxes.

      operations @21 :List(Operation);
      groups @22 :List(UInt64);
      # The group of each operation.
    }

    transfer @23 :Transfer;

    raiseLevel @24 :UInt16;
    # Takes the group to this cluster level, unless it has reached it. Only the cluster itself can give it, once every member supports it.

    discard :group {
      # Removes one message in any state, without reading it. From cluster level 2 on. The reply counts it as purged, if it exists.

      queue @25 :UInt32;
      offset @26 :UInt64;
      more @36 :List(UInt64);
      # From cluster level 9 on: further offsets, at most as many as in a redrive.
    }

    updateQueue @28 :Update;
    # From cluster level 2 on.

    redrive @29 :Redrive;
    # From cluster level 2 on.

    setDate @30 :Date;
    # Only a leader can give it. From cluster level 5 on.

    idempotent @31 :Idempotent;
    # From cluster level 5 on.

    batch @32 :Batch;
    # From cluster level 9 on.

    pause :group {
      # A paused queue leases nothing, and a lease that ends there is no attempt. From cluster level 9 on.

      queue @34 :UInt32;
      isPaused @35 :Bool;
    }

    subscribe @38 :Subscription;
    # From cluster level 10 on.

    passOn @39 :UInt32;
    # Moves the oldest messages of a queue to its subscribers, except for leased and dead ones. The reply counts them as purged. From
    # cluster level 10 on.

    declare @42 :Declaration;
    # From cluster level 11 on.
  }

  account @18 :UInt32;
  # The number of the account that gave the command; 0 for the cluster itself. The node of a client sets it. What an account creates counts
  # for it.

  isConsuming @37 :Bool;
  # A handler sends the transaction in order to finish a larger message, so a node accepts it under an alarm. Replicas ignore this.
}

struct Batch {
  # Independent commands, which are executed in their order. Each succeeds or fails alone, and has a revision of its own.

  operations @0 :List(Operation);
  # Outside `transactions`, each operation is a command, and so is each message of a run and each ack of a range.

  transactions @1 :List(Transaction);
  # The commands with several operations or an idempotency key, in their order.

  lease @2 :Command;
  # The last command, which is a lease; null for none.

  recordOwner @3 :UInt32;
  # The account in the names of the idempotency records. The client's node sets it.

  struct Transaction {
    first @0 :UInt16;
    count @1 :UInt16;
    # Its elements of `operations`.

    key @2 :Data;
    request @3 :Data;
    lifetime @4 :UInt32;
    # As in `Idempotent`; null for no key. After the status `repeated`, the client sends the command alone, and so gets the record.

    note @5 :Data;
    # As in `Idempotent`, but at most 64 bytes.
  }
}

struct Date {
  # How the replicated clock relates to the calendar. All fields are milliseconds.

  date @0 :UInt64;
  # What the clocks of the members show; 0 if that is not known.

  started @1 :UInt64;
  # The time at which the leader's node started. If the last command was long before, that is a gap.

  grace @2 :UInt64;
  # For how long a gap deletes nothing.
}

struct Idempotent {
  # A command with an idempotency key. If the key has a record, the status is `repeated`. Otherwise, the command is executed, and its reply
  # becomes the record: after an effect, or after a condition has failed. The session and the account are those of the outer command.

  command @0 :Command;
  # A transaction or a lease; from cluster level 6 on, also a command that manages a queue.
  # With a tick, the client's node only reads the record.

  key @1 :Data;
  # 16 bytes. The client's node replaces them by the name of the record, which is a reserved key.

  request @2 :Data;
  # 16 bytes that are the same for all attempts of a request, and differ for others.

  note @3 :Data;
  # What this attempt has chosen, for later ones.

  lifetime @4 :UInt32;
  # Milliseconds for which the record is kept; 0 for no record.

  replaces @5 :UInt64;
  # A record with this revision does not count.

  provisional @6 :List(UInt16);
  # The conditions whose failure is not recorded, because the client then reads their keys again.

  queue @7 :UInt32;
  # The client's node also looks for the record in the groups from which splits have taken this queue; 0 for none.
}

struct Options {
  # As in `createQueue`.

  dedupe @0 :Bool;
  attemptsMax @1 :UInt32;
  acceptedMax @2 :UInt64;
  messagesMax @3 :UInt64;
  retention @4 :Retention;
}

struct Update {
  # Changes the options of a queue. Whether it has keys cannot change, except that a provisional queue can get them.

  queue @0 :UInt32;
  expected @1 :Options;
  # If the queue has other options, the status is `queueDiffers`.

  options @2 :Options;

  knowsLeaseLimits @3 :Bool;
  # Otherwise, the limits on the concurrency and the rate are not compared, and stay as they are.
}

struct Redrive {
  # Moves dead letters back to their source queue, where they are new messages that need no key. Each has an outcome: `done` with its new
  # offset, `limitReached` if there is no room, or `absent` if it is gone, is leased, or has not come from there.

  queue @0 :UInt32;
  # The dead-letter queue.

  source @1 :UInt32;
  offsets @2 :List(UInt64);
  # In the dead-letter queue.
}

struct Subscription {
  # A queue with subscribers stores no new message. Each subscriber gets a copy instead, in the same command. From cluster level 11 on,
  # the first subscribers are refused with `queueInUse` if they would take messages from another use of the queue. New messages then wait
  # behind those that the queue still has, and its leader passes them all on.

  queue @0 :UInt32;

  subscriber @1 :Subscriber;
  # It replaces the subscriber with the same name.

  ends @2 :Bool;
  # Removes the subscriber with that name instead.

  more @3 :List(Subscriber);
  # From cluster level 11 on, like the next two: further subscribers, which begin with the first one.

  application @4 :Text;
  # The subscribers replace the consumers of the application with this name.

  isTrial @5 :Bool;
  # The command only reports whether it would succeed.
}

struct Declaration {
  queue @0 :UInt32;

  use @1 :UInt8;
  # 1: the application consumes the queue; 2: it is a log; 3: its options have an owner; 4: its consumers have gone; 5: it subscribes.

  application @2 :Text;
}

struct Subscriber {
  name @0 :Text;

  queue @1 :UInt32;
  group @2 :UInt32;
  # Its id when it subscribed. Unless the group of the source has a queue with this name and number, the copies go to an outbox.

  inlet @3 :UInt32;
  # In an answer: the queue of the source's group that takes the copies; 0 if there is none yet. If that queue has no room for a
  # command, the status is `queueMessagesFull`, and `failed` is this number. In a batch, the `kind` of the outcome is
  # instead 1,024 plus this number modulo 1,024.

  inOutbox @4 :UInt32;
  # In an answer: the copies that wait in its outbox.
}

struct DeadLetter {
  # Where and why a message has used all its attempts.

  queue @0 :Text;
  offset @1 :UInt64;
  attempts @2 :UInt32;
  error @3 :Text;
  time @4 :UInt64;
  group @5 :UInt64;
  stack @6 :Text;
}

struct Transfer {
  # A step that takes a queue to a new placement group. Only the cluster itself can give it.

  step @0 :UInt8;
  queue @1 :UInt32;
  from @2 :UInt64;
  copied @3 :UInt64;
  fields @4 :Data;
  payloads @5 :Data;
}

struct Retention {
  # What a queue keeps.

  bytesMax @0 :UInt64;
  # Bytes of payloads and headers that can exist at the same time; 0 for the machine's limit.

  dropsOldest @1 :Bool;
  # At its limits, the queue removes its oldest messages, and does not reject new ones.

  milliseconds @2 :UInt64;
  # After this time, messages are removed, whatever their state; 0 for never.

  deadLetters @3 :Text;
  # The queue to which dead messages move, as long as it exists and has room; empty if they stay.

  dedupeMilliseconds @4 :UInt64;
  # After this time, the queue forgets a key, or after twice this time; 0 for never.

  lanes @5 :LaneOptions;
  # Null if the queue has no lanes. Only the cluster itself can create one with lanes.

  isPacked @6 :Bool;
  # Keys and waiting messages are in blocks on disk. Only the cluster itself can create such a queue. Its messages have no
  # headers, delay or expiry. Without lanes, they can only be scanned. A purge of all messages removes the keys too.

  isCompressed @7 :Bool;
  # The blocks with the messages of a packed queue are compressed. A command sets it with the limits below too, so that cluster levels
  # below 10, which do not know them, refuse it.

  concurrencyMax @8 :UInt32;
  # The number of messages that can be leased at the same time; 0 for no limit.

  rateMax @9 :UInt32;
  ratePeriod @10 :UInt32;
  # The number of leases that can start within any period of this many milliseconds; 0 for no limit, and for a second.
}

struct LaneOptions {
  # In a queue with lanes, the group of a message names its lane. Lanes take turns, and each has its own pace.

  delay @0 :UInt32;
  # The delay of a new lane.

  acceptedMax @1 :UInt64;
  # The number of keys that a lane accepts; 0 for no limit.
}

struct Pace {
  lane @0 :UInt64;

  leasesMax @1 :UInt32;
  # Leases of the lane at a time. A higher limit is approached by one with each operation, and not while the lane rests.
  # 0 keeps this limit and the delay.

  delay @2 :UInt32;
  # Milliseconds between the end of a lease and the next one.

  rest @3 :UInt32;
  # Milliseconds from now on without a new lease.

  counts @4 :List(UInt64);
  # Added to the lane's counters. The last one is ignored: there the lane counts its held messages.

  pauses @5 :Bool;
  resumes @6 :Bool;
  # For the whole queue: its consumers have paused, or go on. Lanes of other queues leave no turns to those of a paused one.
}

struct Lanes {
  stats @0 :Stats;
  count @1 :UInt32;
  accepted @2 :UInt64;
  counts @3 :List(UInt64);
  # Sums over all lanes.

  largest @4 :List(Lane);

  isKnown @5 :Bool;
  # Whether the queue has accepted the key of the query.

  hasIdle @6 :Bool;
  # Whether a lane without a lease is due.

  struct Lane {
    label @0 :Data;
    accepted @1 :UInt64;
    open @2 :UInt32;
    leased @3 :UInt32;
    delay @4 :UInt32;
    restsUntil @5 :UInt64;
    counts @6 :List(UInt64);
  }
}

struct Operation {
  queue @0 :UInt32;
  # For a key: 0, or a queue that must be in this group, because the key moves with it.

  union {
    enqueue :group {
      delay @1 :UInt32;
      key @2 :Data;
      # Null if the queue does not dedupe.

      payload @3 :Data;

      delayHigh @21 :UInt32;
      # The upper 32 bits of the delay, for more than 49 days.

      timeToLive @22 :UInt64;
      # Milliseconds from now on after which the message is removed, unless it is leased or dead then; 0 for never.

      priority @23 :UInt8;
      # 0 to 7. Messages of a higher priority are leased first.

      headers @24 :Data;
      # An encoded Headers message; empty for none. The machine does not read it.

      group @25 :UInt64;
      # Of the messages with the same number, one at a time is ready, delayed or leased; 0 for none. Clients take the first eight bytes of the
      # SHA-256 of a name, as a little-endian number. A message with a group has no delay.

      isScheduled @28 :Bool;
      # The delay counts from the start of 1970, so it names a date. After this date, the message is ready at once.

      isHeld @29 :Bool;
      # In a packed queue with lanes: its lane keeps one more message back until all messages of the queue are held. Other queues ignore it.
    }

    ack :group {
      offset @4 :UInt64;
      lease @5 :UInt32;
    }

    nack :group {
      offset @6 :UInt64;
      lease @7 :UInt32;
      delay @8 :UInt32;
      delayHigh @27 :UInt32;
      # The upper 32 bits of the delay.

      givesBack @9 :Bool;
      # The lease does not count as an attempt.

      error @30 :Text;
      # Why the attempt has failed. From cluster level 2 on, a message that dies of it keeps the start of this text.

      keepsPlace @43 :Bool;
      # With `givesBack` and no delay, from cluster level 9 on: the message is the next of its priority, and does not count as nacked.

      stack @44 :Data;
      # From cluster level 9 on: the types and top frames of the exception, in UTF-8. Messages with the same one share it.

      reportsFate @45 :Bool;
      # From cluster level 9 on, the offset of the outcome is 1 if the message gets another attempt, and 2 if it has died.

      isUnseen @47 :Bool;
      # With `givesBack` and no delay, from cluster level 10 on: no handler saw the message. It does not count as nacked, and its next
      # lease gets this lease's number. So the consumer must send nothing more with that number. Queues with lanes ignore it.

      isFinal @48 :Bool;
      # Without `givesBack`, from cluster level 10 on: the message dies, whatever attempts it has left. Queues with lanes ignore it.
    }

    extend :group {
      offset @10 :UInt64;
      lease @11 :UInt32;
      visibility @12 :UInt32;
    }

    revive @13 :UInt64;
    # The offset of a dead message. It becomes ready, and its attempts start from zero.

    drop @14 :UInt64;
    # The offset of a dead message. It is removed.

    expect :group {
      # A condition on the state before the transaction. If it does not hold, the transaction has no effect.

      key @15 :Data;
      revision @16 :UInt64;
      # The revision of the key's last change; 0 if the key must not exist.
    }

    put :group {
      # Sets the value of a key. Its outcome has the new revision as its offset.

      key @17 :Data;
      value @18 :Data;
      timeToLive @19 :UInt64;
      # Milliseconds until the key is deleted; 0 for no limit.
    }

    delete @20 :Data;
    # The key is removed.

    pace @26 :Pace;

    expectOffset @31 :UInt64;
    # A condition on the state before the transaction: the offset that the next message of the queue gets. From cluster level 2 on.

    run :group {
      # Consecutive messages, with the effect of an `enqueue` for each. From cluster level 8 on.
      count @35 :UInt16;
      # At least 1. Each message counts as an operation, for the limit of a transaction and for `failed`.

      priority @36 :UInt8;
      sizes @37 :List(UInt32);
      # The bytes of each message. The highest bit is set if it has headers.

      checksums @38 :List(UInt32);
      # The CRC-32C of the bytes of each message.

      bytes @39 :Data;
      # The messages, without gaps. One with headers has their length in 4 little-endian bytes, the headers, and the payload.
    }

    ackRange :group {
      # The effect of an `ack` for each of some consecutive offsets whose leases have the same number. From cluster level 8 on.
      offset @40 :UInt64;
      lease @41 :UInt32;
      count @42 :UInt16;
      # As in `run`.
    }

    markDead @46 :DeadLetter;
    # Makes the message of the preceding `enqueue` a dead letter of another queue in this group, whose consumer counts the attempts
    # itself. The time and the group are ignored. From cluster level 9 on.
  }

  isRequired @32 :Bool;
  # Of an enqueue: at `acceptedMax`, the transaction fails with `queueAcceptedFull`. It also does if it has an ack, or keys of clients.
  # From cluster level 5 on. The queues of the cluster itself ignore it.

  isTied @33 :Bool;
  # The transaction acks or nacks messages of several queues, which works only while they are in one Raft group. So a split of the group
  # moves this queue only if the operator names it. From cluster level 5 on.

  checksum @34 :UInt32;
  # The CRC-32C of the payload or value; 0 for none. If the only copy of the log entry is damaged, it tells which messages are sound.

  pendingRetry @49 :UInt8;
  # Of a `revive`, from cluster level 10 on: the offset is that of a message that is delayed after a lease, or ready with a recorded
  # failure. With 1, it becomes the next of its priority. With 2, it dies of its last failure.

  cancels @50 :Bool;
  # Of a `drop`, from cluster level 10 on: the offset is that of a message that was never leased. If it was, the status is `notDead`.

  isUnrecorded @51 :Bool;
  # Of a `nack` or a `markDead`, from cluster level 10 on: the failure gets no record, and a message that dies stays in its queue. The
  # client's node sets it when a disk is full.

  isDelivery @52 :Bool;
  # Of an enqueue, from cluster level 11 on: an outbox has accepted the message. Where it can never be stored, it becomes a dead letter.
  # Only the cluster itself can set it.
}

enum Status {
  ok @0;
  malformed @1;
  queueUnknown @2;
  queueDiffers @3;
  queuesFull @4;
  leaseLost @5;
  conflict @6;
  full @7;
  keyMismatch @8;
  notDead @9;
  sessionUnknown @10;
  sessionStale @11;
  queueNotEmpty @12;
  keyChanged @13;
  compacted @14;
  accountFull @15;
  queueMessagesFull @16;
  queueBytesFull @17;
  queueKeysFull @18;
  queueSpanFull @19;
  queueElsewhere @20;
  queueMoving @21;
  levelUnsupported @22;
  offsetDiffers @23;
  queueAcceptedFull @24;
  repeated @25;

  queueInUse @26;
  # `failed` names the use. 1: a consumer; 2: a reader; 3: a retention; 4: a log; 5: dead letters that it holds; 6: a queue whose dead
  # letters it takes; 7: a pause or a limit on leases.

  queueIsLog @27;
  queueHasSubscribers @28;
}

struct Reply {
  status @0 :Status;
  # If not ok, the command changed only the clock.

  failed @1 :UInt32;
  # For a transaction: the index of the operation that failed. For a lease without messages: 2 if the next message is leased alone, and the
  # consumer is busy. Otherwise, with `reportsBacklog`: 3 if ready messages are left, and 4 if none is.

  clock @2 :UInt64;
  # The replicated clock after the command.

  union {
    none @3 :Void;
    session @4 :UInt64;
    queue @5 :UInt32;
    outcomes @6 :List(Outcome);
    messages @7 :List(Message);
    purged @8 :UInt32;
    # The number of messages that the command removed. There may be more if it is the machine's limit.

    record @9 :Data;
    # With `repeated`, from the client's node: the request, the length of the note in 16 bits, the note and the first reply.

    batch @10 :BatchReply;
  }

  struct BatchReply {
    outcomes @0 :List(Outcome);
    # For all operations, in their order.

    lease @1 :Data;
    # The encoded reply to the lease.
  }

  struct Outcome {
    offset @0 :UInt64;
    kind @1 :Kind;

    count @2 :UInt16;
    # For a `run` or an `ackRange`, the number of outcomes that this one stands for; otherwise 0.

    stored @3 :UInt16;
    # So many of them are `done`, with consecutive offsets from `offset` on. The others have `kind`, and no offset.

    status @4 :Status;
    # In a batch, if not ok: this outcome stands for all `count` operations of a refused command, and `offset` is its `failed`.

    enum Kind {
      done @0;
      duplicate @1;
      limitReached @2;
      absent @3;
    }
  }

  struct Message {
    offset @0 :UInt64;
    lease @1 :UInt32;
    attempts @2 :UInt32;
    deadline @3 :UInt64;
    payload @4 :Data;
    headers @5 :Data;
    priority @6 :UInt8;
    large @7 :Bool;
    # Payload and headers are left out, because they have more than 256 KiB. A scan from the offset returns them.

    alone @8 :Bool;
    # Earlier leases have expired. While the consumer holds this message, it should take none but those of this reply, which are all marked.
    # Below cluster level 10, the reply has only this one.

    ackCanWait @9 :Bool;
    # With `reportsBacklog`, from cluster level 10 on: nothing waits for the ack. The message has no group and is not `alone`, and its
    # queue has no lanes and no limit on its concurrency, and is less than half full.

    isLimited @10 :Bool;
    # The queue limits its concurrency or its rate. So the consumer should lease only the messages that it can start at once.

    isAwaited @11 :Bool;
    # With `reportsBacklog`, from cluster level 11 on: nothing more can be leased, and other messages or publishers wait for leases to end.

    follows @12 :Bool;
    # It is the next of the previous message's group, and may start only when that one has succeeded. Its ack or nack acks the earlier
    # messages of the run. Its lease ends if one of those is nacked, returned or expires.

    startWithin @13 :UInt16;
    # With `reportsBacklog`, from cluster level 11 on: the queue's limits are far away, so the consumer can prefetch. With `mayWait`, the
    # message can wait for this many milliseconds from its lease. 0 if a limit is near, or there is none.
  }
}

struct Headers {
  # What a publisher says about a message, for consumers.

  list @0 :List(Header);

  struct Header {
    name @0 :Text;
    value @1 :Text;
  }
}

struct Query {
  union {
    find @0 :Text;
    # Finds a queue by its name.

    stats @1 :UInt32;
    # The counts of a queue.

    scan :group {
      queue @2 :UInt32;
      from @3 :UInt64;
      count @4 :UInt32;
      bytes @5 :UInt32;
      # The most payload bytes; 0 for the machine's limit.

      deadOnly @6 :Bool;

      letters @22 :Bool;
      # With `deadOnly`: also the dead letters of other queues.

      since @16 :UInt64;
      # Skips messages that were published before this time, in Unix milliseconds. Messages from up to a second before it, or up to a hundredth
      # of their age, can be returned.

      index @27 :UInt8;
      # Reads an index instead, and `from` is a position in it. 1: the dead letters in this queue; 2: those that came from `source`;
      # 3: the messages whose last attempt has failed; 4: none, but `total` is 1 if the message group `from` has an open message.

      source @28 :Text;
    }

    queues @7 :Void;
    # All queues.

    get @8 :Data;
    # The value of a key.

    list :group {
      # The keys with a prefix in the order of their bytes.

      prefix @9 :Data;
      after @10 :Data;
      # The last key of the previous answer; empty for the first.

      bytes @11 :UInt32;
      # The most bytes of keys and values; 0 for the machine's limit.

      reserved @15 :Bool;
      # Whether to return the keys that only nodes use, or the others.

      token @23 :UInt64;
      ahead @24 :UInt16;
      # A hint for the prefix of a lock: only the ticket with this fencing token is needed, and so many before it. The answer can then
      # have only those, in any order.
    }

    changes :group {
      # The changes of keys with a prefix, from a revision on.

      prefix @12 :Data;
      from @13 :UInt64;
      bytes @14 :UInt32;

      token @25 :UInt64;
      ahead @26 :UInt16;
      # A hint for the prefix of a lock, from cluster level 5 on: no change matters while so many tickets precede this fencing token.
      # After that, the status can be `compacted`.
    }

    lanes :group {
      # The sums of a queue's lanes, and the lanes with the most messages.

      queue @17 :UInt32;
      count @18 :UInt32;
      key @19 :Data;
    }

    transfer @20 :Transfer;
    # Reads a part of a queue. The answer has one entry, with the fields as its headers.
  }

  keyPatterns @21 :List(Text);
  # For `queues`: the keys whose bytes are counted. Each is a whole key, or the start of keys and a star. Only nodes can ask that.
}

struct KeyValue {
  key @0 :Data;
  value @1 :Data;
  revision @2 :UInt64;
  # The revision of the last change. All changes of a command have the same one.

  expires @3 :UInt64;
  # When the key is deleted, in Unix milliseconds; 0 for never.

  isDeleted @4 :Bool;
  # In changes only.

  isOverdue @5 :Bool;
  # It has expired during a long stop, and exists only for the grace period. Not in changes.

  postponedSeconds @6 :UInt32;
  # How much later than its deadline the grace period has made `expires`. Not in changes.
}

struct Answer {
  status @0 :Status;
  clock @1 :UInt64;

  union {
    none @2 :Void;
    queue @3 :QueueInfo;
    # The queue that was found.

    stats @4 :Stats;
    entries :group {
      list @5 :List(Entry);
      next @6 :UInt64;
      # The start of the next scan.
    }
    queues @7 :List(QueueInfo);
    keys :group {
      list @8 :List(KeyValue);
      revision @9 :UInt64;
      # For keys: the revision of the state. For changes: the start of the next query.

      isLast @10 :Bool;
      # Whether there are no more keys.
    }
    lanes @11 :Lanes;
  }

  keyBytes @12 :UInt64;
  # For `queues`: the bytes of the keys that match, with their values and records. A key counts for each pattern that it matches.

  movedLetters @13 :List(MovedLetters);
  # For `queues`: the dead letters that have left their queues. Only nodes get them.

  recoveries @14 :UInt32;
  reusedFrom @15 :UInt64;
  # For `entries`: how often the queue was restored or recovered, and the first offset that it has given out after the last time.

  isIndexed @16 :Bool;
  total @17 :UInt64;
  holders @18 :List(Holder);
  # For a scan of an index: whether the index is complete, its length, and the queues to which dead letters of this one have moved.

  isHeldBack @19 :Bool;
  # For `stats`: a pause or a limit keeps all ready messages from being leased.

  issuedFrom @20 :UInt64;
  # For `entries`: the message at the offset `from` was published at this time of the replicated clock or later, and at least at 1. A
  # publish that has got this offset earlier was lost in a restore. 0 from releases up to 0.9.0.

  isSource @21 :Bool;
  # For `stats` and `entries`: the queue has subscribers, and refuses consumers and readers.

  struct Holder {
    name @0 :Text;
    count @1 :UInt64;
  }

  struct MovedLetters {
    source @0 :Text;
    holder @1 :Text;
    bytes @2 :UInt64;
  }

  struct Entry {
    offset @0 :UInt64;
    state @1 :UInt16;
    attempts @2 :UInt32;
    payload @3 :Data;
    headers @4 :Data;
    priority @5 :UInt8;
    deadLetter @6 :DeadLetter;
    # Null unless the message has died, in this queue or another one.

    lastFailure @7 :DeadLetter;
    # Null unless an attempt has failed, and the message gets another one.

    due @8 :UInt64;
    # With `lastFailure`: the date at which the delay ends; 0 if it has ended.

    terms @9 :Terms;
    # Null unless the message is a copy in the outbox of a subscriber.
  }

  struct Terms {
    group @0 :UInt64;

    due @1 :UInt64;
    # The date at which its delay ends; 0 if it has none.

    timeToLive @2 :UInt64;
    # The milliseconds that are left; 0 for no limit.
  }

  struct QueueInfo {
    id @0 :UInt32;
    name @1 :Text;
    stats @2 :Stats;
    dedupe @3 :Bool;
    attemptsMax @4 :UInt32;
    acceptedMax @5 :UInt64;
    messagesMax @6 :UInt64;
    retention @7 :Retention;
    isUsedWithKeys @8 :Bool;
    dedupeKeys @9 :UInt32;
    isPaused @10 :Bool;

    movedDead @11 :UInt64;
    # Its dead letters beyond `dead` of the stats: those in other queues, and those here whose source queue is gone.

    retrying @12 :UInt64;
    received @13 :UInt64;
    # The dead letters that it holds for other queues.

    level @14 :UInt16;
    # The cluster level of its group; 0 from releases up to 0.7.0.

    subscribers @15 :List(Subscriber);

    traits @16 :UInt8;
    # 1: it is a log; 2: it has subscribers, and refuses other uses; 4: it is provisional.

    consumers @17 :List(Text);
    # The applications that have consumed it. The name is empty if one has not declared itself.
  }
}

struct Stats {
  ready @0 :UInt64;
  delayed @1 :UInt64;
  leased @2 :UInt64;
  dead @3 :UInt64;
  accepted @4 :UInt64;
  acked @5 :UInt64;
  dropped @6 :UInt64;
  duplicates @7 :UInt64;
  refused @8 :UInt64;
  expired @9 :UInt64;
  nacked @10 :UInt64;
  bytes @11 :UInt64;
  # Bytes of payloads and headers in the queue.

  oldest @12 :UInt64;
  # When the oldest message was published, in Unix milliseconds, or up to a second or a hundredth of its age before; 0 if there is none.

  waiting @13 :UInt64;
}
