@0xb312981b2552a250;
# The messages of the Cap'n Proto RPC protocol. File id, type names and ordinals are those of the published protocol (capnproto.org,
# rpc.capnp of the 1.x releases), so the encoding is the same; the comments are our own. "The sender" is always the sender of the message.

$import "/capnp/c++.capnp".namespace("capnp::rpc");

using QuestionId = UInt32;
# An entry of the sender's question table. The caller chooses it. It is in use until both Finish and Return have been sent.

using AnswerId = QuestionId;
# The same number, from the view of the side that answers.

using ExportId = UInt32;
# An entry of the sender's export table: a capability that the sender hosts. Each mention adds a reference, and Release removes some.

using ImportId = ExportId;
# The same number, from the view of the side that uses the capability.

struct Message {
  # A message on a connection.

  union {
    unimplemented @0 :Message;
    # The sender does not support this message and returns it.

    abort @1 :Exception;
    # The sender ends the connection for this reason, and closes it next.

    bootstrap @8 :Bootstrap;
    # Requests the receiver's bootstrap capability.

    call @2 :Call;
    # Calls a method.

    return @3 :Return;
    # Ends a call.

    finish @4 :Finish;
    # The caller no longer needs a question.

    resolve @5 :Resolve;
    # Resolves a promise.

    release @6 :Release;
    # Releases references to an import.

    disembargo @13 :Disembargo;
    # Travels behind calls on an old route, to show that all of them have arrived.

    obsoleteSave @7 :AnyPointer;
    # Never used. Replaced by the Persistent interface.

    obsoleteDelete @9 :AnyPointer;
    # Never used.

    provide @10 :Provide;
    # Level 3: keeps a capability ready for a third vat.

    accept @11 :Accept;
    # Level 3: receives a capability that another vat has provided.

    join @12 :Join;
    # Level 4: finds out whether several capabilities are the same object.
  }
}

struct Bootstrap {
  # A question for the receiver's bootstrap capability.

  questionId @0 :QuestionId;
  # The new question.

  deprecatedObjectId @1 :AnyPointer;
  # The name of the requested object in old versions. Must be null.
}

struct Call {
  # A question that calls a method.

  questionId @0 :QuestionId;
  # The new question.

  target @1 :MessageTarget;
  # The called capability.

  interfaceId @2 :UInt64;
  # The type id of the interface that declares the method. It may be a base interface of the one that the target implements.

  methodId @3 :UInt16;
  # The method's ordinal in that interface.

  allowThirdPartyTailCall @8 :Bool = false;
  # Level 3: whether the answer may refer to results at a third vat.

  noPromisePipelining @9 :Bool = false;
  # The caller will not make pipelined calls on the results, so the callee need not keep them.

  onlyPromisePipeline @10 :Bool = false;
  # The caller only makes pipelined calls on the results, so the callee need not send them.

  params @4 :Payload;
  # The parameters: a struct and its capabilities.

  sendResultsTo :union {
    # The receiver of the results.

    caller @5 :Void;
    # The sender of the call.

    yourself @6 :Void;
    # The receiver of the call keeps the results, for a Return with takeFromOtherQuestion or for pipelined calls: a tail call.

    thirdParty @7 :RecipientId;
    # Level 3: another vat.
  }

  trace @11 :AnyPointer;
  # Not part of the published protocol: a TraceContext, if the call has any of its fields. Later versions of the protocol may use this
  # field, so everything except a struct that starts with TraceContext's magic number is ignored.
}

struct TraceContext {
  # Not part of the published protocol. The trace context of a call, in the format of W3C Trace Context, and what the callee needs to know
  # of the caller's streams. Malformed values are ignored.

  const magicOfThisStruct :UInt64 = 0x8b3f6c1d57e2a94f;
  # A random number that identifies this struct.

  magic @0 :UInt64;
  # The number above.

  traceparent @1 :Text;
  # 55 bytes: 00-<trace id>-<span id>-<flags>.

  tracestate @2 :Text;
  # At most 512 printable ASCII characters; null if there is none.

  caller @3 :UInt64;
  # Of a relayed call: the sender's name for the original caller, whose failed stream must not stop other callers. Otherwise zero.

  hasSeenFailure @4 :Bool;
  # The caller knows that its stream to the target has failed, so this call runs instead of reporting that.
}

struct Return {
  # The end of a call.

  answerId @0 :AnswerId;
  # The caller's question.

  releaseParamCaps @1 :Bool = true;
  # Whether this releases one reference to each capability in the call's parameters.

  noFinishNeeded @8 :Bool = false;
  # The callee has already removed the answer, so the caller need not send Finish. Only for results without capabilities.

  union {
    results @2 :Payload;
    # What the method returned.

    exception @3 :Exception;
    # Why it failed.

    canceled @4 :Void;
    # The call was canceled after the caller had sent Finish.

    resultsSentElsewhere @5 :Void;
    # The call requested that the results are not sent.

    takeFromOtherQuestion @6 :QuestionId;
    # The results are those of another question of the sender, whose results were kept for this purpose.

    acceptFromThirdParty @7 :ThirdPartyCapId;
    # Level 3: the results are at a third vat.
  }
}

struct Finish {
  # Ends a question on the side of the caller. Before the Return, it also requests the cancellation of the call.

  questionId @0 :QuestionId;
  # The question.

  releaseResultCaps @1 :Bool = true;
  # Whether this releases one reference to each capability in the results.

  requireEarlyCancellationWorkaround @2 :Bool = true;
  # Whether a call that has not been delivered yet must be delivered before it is cancelled. Older peers, which do not know this field, need
  # it, so the default is true.
}

struct Resolve {
  # Resolves a promise that the sender has exported.

  promiseId @0 :ExportId;
  # The promise.

  union {
    cap @1 :CapDescriptor;
    # The target of the promise.

    exception @2 :Exception;
    # Why the promise is broken.
  }
}

struct Release {
  # Releases references to a capability that the receiver has exported.

  id @0 :ImportId;
  # The import.

  referenceCount @1 :UInt32;
  # The number of references.
}

struct Disembargo {
  # Calls on a promise and calls on its target must not overtake each other. This message follows the route of the former and returns.

  target @0 :MessageTarget;
  # The promise, or its target.

  using EmbargoId = UInt32;
  # The sender of senderLoopback chooses it. It is in use until the matching receiverLoopback.

  context :union {
    senderLoopback @1 :EmbargoId;
    # Asks the receiver to return it as receiverLoopback, after all earlier calls from the sender to the target have been forwarded.

    receiverLoopback @2 :EmbargoId;
    # The answer to senderLoopback.

    accept @3 :Void;
    # Level 3: from the vat that accepted the capability to the one that provided it.

    provide @4 :QuestionId;
    # Level 3: from the vat that provided the capability to the one that hosts it.
  }
}

struct Provide {
  # Level 3: a question that asks the receiver to keep a capability ready for a third vat.

  questionId @0 :QuestionId;
  # The new question.

  target @1 :MessageTarget;
  # The capability.

  recipient @2 :RecipientId;
  # The vat that will request it.
}

struct Accept {
  # Level 3: a question for a provided capability.

  questionId @0 :QuestionId;
  # The new question.

  provision @1 :ProvisionId;
  # The provision.

  embargo @2 :Bool;
  # Whether calls have to wait for a Disembargo with context provide.
}

struct Join {
  # Level 4: a question that asks whether several capabilities are the same object.

  questionId @0 :QuestionId;
  # The new question.

  target @1 :MessageTarget;
  # One of the capabilities.

  keyPart @2 :JoinKeyPart;
  # One part of the key. A vat that receives all parts hosts all the capabilities.
}

struct MessageTarget {
  # The target of a message.

  union {
    importedCap @0 :ImportId;
    # A capability that the receiver has exported.

    promisedAnswer @1 :PromisedAnswer;
    # A capability in the answer to a question, which may not have arrived.
  }
}

struct Payload {
  # A value and its capabilities.

  content @0 :AnyPointer;
  # The value. A capability pointer in it is an index into capTable.

  capTable @1 :List(CapDescriptor);
  # The capabilities.
}

struct CapDescriptor {
  # A capability in a message.

  union {
    none @0 :Void;
    # A null capability.

    senderHosted @1 :ExportId;
    # An object that the sender hosts.

    senderPromise @2 :ExportId;
    # A promise of the sender. A Resolve will follow.

    receiverHosted @3 :ImportId;
    # An object that the receiver hosts.

    receiverAnswer @4 :PromisedAnswer;
    # A capability in the receiver's answer to a question of the sender.

    thirdPartyHosted @5 :ThirdPartyCapDescriptor;
    # Level 3: an object of a third vat.
  }

  attachedFd @6 :UInt8 = 0xff;
  # The position of a file descriptor sent along with the message, or 255 for none.
}

struct PromisedAnswer {
  # A capability in the answer to a question.

  questionId @0 :QuestionId;
  # The question.

  transform @1 :List(Op);
  # The path from the root of the answer to the capability.

  struct Op {
    union {
      noop @0 :Void;
      # No step.

      getPointerField @1 :UInt16;
      # Follows the pointer with this index.
    }
  }
}

struct ThirdPartyCapDescriptor {
  # Level 3: how to reach an object of a third vat.

  id @0 :ThirdPartyCapId;
  # Identifies the object for its vat.

  vineId @1 :ExportId;
  # A capability of the sender that forwards calls to the object. It is for receivers that do not support level 3, and keeps the object
  # alive.
}

struct Exception {
  # Why something failed.

  reason @0 :Text;
  # The message for people.

  type @3 :Type;
  # The kind of error for programs, in terms of how to react.

  enum Type {
    failed @0;
    # The call or the callee is faulty. Another attempt has the same result.

    overloaded @1;
    # The callee lacks resources. Try again later.

    disconnected @2;
    # A connection is closed. Connect and try again.

    unimplemented @3;
    # The callee does not implement the method.
  }

  obsoleteIsCallersFault @1 :Bool;
  # Not in use.

  obsoleteDurability @2 :UInt16;
  # Not in use.

  trace @4 :Text;
  # The stack trace, if the other side sends it.
}

using ProvisionId = AnyPointer;
# Defined by the network: identifies a provision for the vat that hosts it.

using RecipientId = AnyPointer;
# Defined by the network: identifies the vat for which a capability is provided.

using ThirdPartyCapId = AnyPointer;
# Defined by the network: identifies the vat and the capability.

using JoinKeyPart = AnyPointer;
# Defined by the network.

using JoinResult = AnyPointer;
# Defined by the network.
