namespace Wetware.Rpc;

/// <summary>The limits of Rpc: what each counts, what happens when it is reached, and the reason for its value.</summary>
internal static class Limits
{
    /// <summary>
    /// The maximum number of pointer fields on the path from a call's results to a capability. A longer path is a protocol error. Cap'n
    /// Proto itself nests messages 64 deep.
    /// </summary>
    public const int PipelineDepthMax = 64;

    /// <summary>
    /// The maximum number of capabilities in one answer that can be called before the answer arrives. Calls to further ones fail as
    /// overloaded. The limit is needed because each pipelined call searches these capabilities linearly.
    /// </summary>
    internal const int PipelinedPathsMax = 1024;

    /// <summary>
    /// The maximum nesting of local calls and their continuations on one stack. Deeper ones continue on another thread. Each level takes a
    /// few hundred bytes plus what the handler uses, and a stack may have only 256 KiB.
    /// </summary>
    internal const int NestedCallsMax = 32;

    /// <summary>
    /// The maximum length of a chain of remote promises, each resolved to the next. A reference keeps the whole chain alive, and its calls
    /// recurse through it. A resolution beyond the limit breaks the promise.
    /// </summary>
    internal const int PromisesInRowMax = 256;

    /// <summary>
    /// Pipeline paths are cached for pointer fields with an index below this. The path to a field with a higher index is allocated for each
    /// call.
    /// </summary>
    public const int PipelineFieldsInterned = 32;

    /// <summary>
    /// The maximum size in bytes of one incoming frame with its header, unless the options set another limit. A larger frame ends the
    /// connection. Cap'n Proto's traversal limit is the same 8 Mi words.
    /// </summary>
    public const int FrameBytesMax = 64 * 1024 * 1024;

    /// <summary>
    /// The maximum number of segments in one incoming frame. More segments end the connection, as in the C++ implementation.
    /// </summary>
    public const int FrameSegmentsMax = 512;

    /// <summary>
    /// The maximum number of bytes that are read and discarded after this side has closed a connection. Closing a socket with unread bytes
    /// resets the connection, so the peer would lose the close reason. If the peer sends more, the socket is closed anyway.
    /// </summary>
    public const long UnwantedBytesMax = 4 * 1024 * 1024;

    /// <summary>
    /// <see cref="RpcOptions.ReceiveThreadsMax"/> for the connections of a cluster. It is high, because handlers run on the receiving
    /// thread and may block on a disk write. A thread takes about 100 KB.
    /// </summary>
    public const int ClusterReceiveThreadsMax = 256;

    /// <summary>
    /// The maximum number of bytes that are encrypted for one write. This bounds the encrypted copy that is held for a peer that does not
    /// read.
    /// </summary>
    internal const int TlsSendBytesMax = 2 * SendBatchBytes;

    /// <summary>
    /// Bytes reserved for the headers and authentication tags of the TLS records of one write. Each record needs 22 bytes; the buffer grows
    /// if this is not enough.
    /// </summary>
    internal const int TlsOverheadBytes = 512;

    /// <summary>
    /// Milliseconds before a TLS handshake retries a write to a full socket. Only a huge certificate chain fills the send buffer.
    /// </summary>
    internal const int HandshakePauseMilliseconds = 10;

    /// <summary>
    /// Milliseconds for which the extra thread that sends for a full socket waits for more work. Then it ends, so idle sockets have no such
    /// thread.
    /// </summary>
    internal const int SendThreadIdleMilliseconds = 1000;

    /// <summary>Outside Linux, the milliseconds until a thread that waits for a silent peer notices that this side has closed.</summary>
    internal const int ShutdownCheckMilliseconds = 250;

    /// <summary>
    /// Milliseconds for which one connection may block a poller (a thread that receives for many sockets) before a new thread takes over. A
    /// batch of calls takes about 1 ms.
    /// </summary>
    internal const int PollerBlockedMilliseconds = 20;

    /// <summary>
    /// A poller thread that has no sockets ends after this many milliseconds without an event. This is longer than the pauses in a
    /// handshake.
    /// </summary>
    internal const int PollerIdleMilliseconds = 2_000;

    /// <summary>
    /// Milliseconds between keep-alives while a long frame is arriving. It must be under a second, because a cluster client looks for
    /// another leader after a second of silence.
    /// </summary>
    internal const int KeepAliveMilliseconds = 500;

    /// <summary>
    /// With at least this many calls in flight, new calls are written in batches. With fewer, each is written at once, for the lowest
    /// latency.
    /// </summary>
    internal const int BurstCallsMin = 4;

    /// <summary>
    /// For this many microseconds after a write to the connection, further calls are left to the thread pool, to be written together. After
    /// this time, the thread that makes a call does the write itself, because the pool may be busy.
    /// </summary>
    internal const int BurstMicroseconds = 200;

    /// <summary>
    /// The maximum number of answers that wait for another message to the same peer (<see cref="CallContext.AnswerCanWait"/>). At the
    /// limit, all are sent.
    /// </summary>
    internal const int AnswersWaitingMax = 64;

    /// <summary>Bytes that one read from a socket asks for. A loopback socket returns about this much at a time.</summary>
    public const int ReceiveBytes = 64 * 1024;

    /// <summary>
    /// From this size in bytes, a frame is received straight into memory of its own. Smaller ones are copied out of the receive buffer.
    /// </summary>
    public const int FrameBytesDirect = 16 * 1024;

    /// <summary>
    /// Bytes that are allocated for a large frame when it begins. The buffer grows as bytes arrive, so a peer cannot take much memory by
    /// only announcing a large frame. Must be larger than <see cref="ReceiveBytes"/>, from which the beginning is copied.
    /// </summary>
    public const int FrameBytesFirst = 2 * ReceiveBytes;

    /// <summary>
    /// The most bytes that are allocated when a large frame begins. That first allocation follows the size of the previous large frame,
    /// between <see cref="FrameBytesFirst"/> and this limit.
    /// </summary>
    public const int FrameBytesFirstMax = 1024 * 1024;

    /// <summary>Bytes of the largest array that a pooled frame keeps. Most calls fit; larger frames use the shared array pool.</summary>
    public const int FrameBytesKept = 1024;

    /// <summary>
    /// The size in bytes of the first segment of an outgoing message. The segment stays with the pooled builder, and most calls and answers
    /// fit in it.
    /// </summary>
    public const int MessageBytesKept = 1024;

    /// <summary>
    /// The maximum number of capabilities in one incoming message. More are a protocol error, because each takes table entries on this
    /// side.
    /// </summary>
    public const int MessageCapabilitiesMax = 64 * 1024;

    /// <summary>
    /// Segments of at least this many bytes are sent from their own memory. Smaller ones are copied to a shared send buffer, the batch.
    /// </summary>
    public const int SendBytesDirect = 8 * 1024;

    /// <summary>
    /// The maximum number of buffers in one gathered write. .NET sockets accept this many without allocating. Further messages wait for the
    /// next write.
    /// </summary>
    public const int SendBuffersMax = 8;

    /// <summary>Bytes of the batch that small messages are copied to. A full batch is written.</summary>
    public const int SendBatchBytes = 64 * 1024;

    /// <summary>
    /// The maximum number of outgoing calls that the peer has not answered. Further calls fail as overloaded. Each takes about 1 KB until
    /// its answer arrives.
    /// </summary>
    public const int OutstandingCallsMax = 256 * 1024;

    /// <summary>
    /// The maximum number of calls that a peer may have open. One more ends the connection. Their memory is limited separately. The limit
    /// is larger than <see cref="OutstandingCallsMax"/>, because the peer's Finish messages, which close its calls, may still be in flight.
    /// </summary>
    public const int PeerCallsMax = 1024 * 1024;

    /// <summary>
    /// The maximum bytes of answers that this side keeps because the peer has not sent Finish for its calls. Above this, the peer's further
    /// calls fail as overloaded. A message of the maximum size fits within the limit.
    /// </summary>
    public const long HeldResultBytesMax = FrameBytesMax + InboundCallBytesMax;

    /// <summary>
    /// The maximum bytes of results that local handlers may be building for one peer's calls: twice the largest frame. A handler that
    /// exceeds it fails as overloaded.
    /// </summary>
    public const long BuildingResultBytesMax = 2L * FrameBytesMax;

    /// <summary>
    /// The maximum number of this side's capabilities that a peer may hold. Calls that would give it more fail as overloaded. Each
    /// capability keeps an object alive, and each outstanding call may carry one.
    /// </summary>
    public const int ExportsMax = OutstandingCallsMax;

    /// <summary>
    /// The maximum memory of queued messages for a peer that does not read, in bytes. Above this, new calls to the peer fail as overloaded,
    /// and the peer's own calls wait. At twice this size, the connection ends.
    /// </summary>
    public const long SendQueueBytesMax = 256L * 1024 * 1024;

    /// <summary>
    /// The maximum number of unsupported messages that were echoed to the peer and that it has not read. One more ends the connection. Only
    /// a peer that floods this side with unsupported messages reaches the limit.
    /// </summary>
    internal const int UnsupportedMessagesMax = 16 * 1024;

    /// <summary>
    /// The maximum memory of one peer's calls in progress, in bytes. Above this, the peer's further calls wait. A small call takes about 2
    /// KB.
    /// </summary>
    public const long InboundCallBytesMax = 32L * 1024 * 1024;

    /// <summary>
    /// The maximum memory of one peer's waiting calls, in bytes. Above this, the peer's further calls fail as overloaded.
    /// </summary>
    public const long WaitingCallBytesMax = 64L * 1024 * 1024;

    /// <summary>
    /// Milliseconds for which waiting calls may make no progress. Then they all start, because the running calls may need one of them.
    /// </summary>
    internal const int StallMilliseconds = 500;

    /// <summary>The default of <see cref="RpcOptions.SilenceMax"/>, in seconds. It outlasts the pauses of a healthy process.</summary>
    internal const int SilenceSecondsMax = 30;

    /// <summary>
    /// The total memory in bytes that a peer may make this side hold, unless the options set another quota. Exceeding it ends the
    /// connection. It is above the sum of the other limits, so only a peer that continues after refusals reaches it.
    /// </summary>
    public const long PeerBytesMax = 1024L * 1024 * 1024;

    /// <summary>
    /// The ids that the peer assigns to its calls and to its capabilities are looked up in an array if they are below this, and otherwise
    /// in a hash table. So a peer that starts with a high id costs no extra memory.
    /// </summary>
    public const int TableSlotsDense = 4096;

    /// <summary>
    /// The maximum number of objects that a pool keeps for reuse, besides a few per thread. The garbage collector frees the others. A busy
    /// connection has about as many calls open. A process with less than 1 GiB of memory keeps fewer.
    /// </summary>
    public const int PooledObjectsMax = 4096;

    /// <summary>The maximum number of characters of an error's reason or stack trace that are sent. Longer text is truncated.</summary>
    public const int ErrorTextMax = 8 * 1024;

    /// <summary>Bytes of a traceparent, as W3C Trace Context defines it. A text of another length is ignored.</summary>
    public const int TraceParentBytes = 55;

    /// <summary>
    /// The maximum length of a tracestate, in characters. A longer one is dropped, and the trace continues without it. W3C Trace Context
    /// requires at least this many.
    /// </summary>
    public const int TraceStateBytesMax = 512;

    /// <summary>
    /// Milliseconds in which the peer of a WebSocket must answer the closing handshake. If it does not, the socket is aborted.
    /// </summary>
    internal const int ClosingHandshakeMilliseconds = 1000;

    /// <summary>
    /// The maximum number of objects to which a peer has a failed stream that it has neither ended nor released. One more ends the
    /// connection.
    /// </summary>
    internal const int FailedStreamsMax = 1024;

    /// <summary>The number of unread items of a generated sink up to which the sender's calls return at once.</summary>
    internal const int SinkItemsMax = 64;

    /// <summary>
    /// The smallest flow-control window: the bytes of streaming calls to one object that may be in flight. A smaller one reduces throughput
    /// even on loopback.
    /// </summary>
    public const int WindowBytesMin = 64 * 1024;

    /// <summary>
    /// The largest flow-control window of streaming calls, in bytes: 100 Gbit/s over 80 ms. A stream never has more in flight.
    /// </summary>
    public const long WindowBytesMax = 1L << 30;

    /// <summary>
    /// The maximum number of threads that are each dedicated to one socket. With more threads, the context switches would cost more than
    /// polling many sockets on one thread.
    /// </summary>
    internal const int ReceiveThreadsMax = 16;

    /// <summary>
    /// The maximum number of ready sockets that a poller thread takes from epoll at once. The remaining sockets come first in its next
    /// round.
    /// </summary>
    internal const int PolledSocketsPerRound = 256;

    /// <summary>
    /// Milliseconds between two checks of whether a draining connection is idle. The connection is polled, so that calls need not report
    /// when they end.
    /// </summary>
    internal const int DrainPauseMilliseconds = 10;

    /// <summary>
    /// Milliseconds of silence after which a drain assumes that a peer's streams have ended. An idle peer can delay a stop by this time.
    /// </summary>
    internal const int DrainQuietMilliseconds = 2000;

    /// <summary>
    /// Milliseconds before the next accept after one has failed. If the process is out of file descriptors, an immediate retry would fail
    /// too.
    /// </summary>
    public const int AcceptPauseMilliseconds = 100;
}
