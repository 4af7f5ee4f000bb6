using Wetware.Rpc.Hooks;

namespace Wetware.Rpc.Vat;

/// <summary>
/// The state of the RPC protocol on one connection: questions, answers, exports, imports, embargoes and outgoing messages. Pure data,
/// guarded by the connection's lock.
/// </summary>
internal sealed class Tables(IVatLink link)
{
    private long _heldResultBytes;

    /// <summary>The connection that owns these tables.</summary>
    public IVatLink Link => link;

    /// <summary>The outgoing calls, by question id.</summary>
    public SlotTable<Question> Questions { get; } = new();

    /// <summary>
    /// Whether answers may be delayed to share a packet. True only if the connection checks periodically for a silent peer, because that
    /// check also sends delayed answers when no other message follows.
    /// </summary>
    public bool CanAnswersWait { get; init; }

    /// <summary>Calls of the peer. Invariant: at most <see cref="PeerCallsMax"/>.</summary>
    public PeerTable<IncomingCall> Answers { get; } = new();

    /// <summary>The number of calls that the peer may have open.</summary>
    public int PeerCallsMax { get; init; } = Limits.PeerCallsMax;

    /// <summary>
    /// The memory of returned calls that are kept until the peer sends Finish for them, in bytes. Written under the connection's lock;
    /// readable without it.
    /// </summary>
    public long HeldResultBytes
    {
        get => Volatile.Read(ref _heldResultBytes);
        set => Volatile.Write(ref _heldResultBytes, value);
    }

    /// <summary>The bytes of the streaming calls among the questions, as the peer counts them.</summary>
    public long StreamBytes { get; set; }

    /// <summary>The same for all unanswered calls.</summary>
    public long CallBytes { get; set; }

    /// <summary>Whether this side waits for the peer: for an answer, or for calls to a callback.</summary>
    public bool AwaitsPeer
    {
        get
        {
            for (var id = 0U; Questions.Count == 0 && id < Exports.End; id++)
            {
                if (Exports.TryGet(id, out var export) && export.IsCallback)
                {
                    return true;
                }
            }

            return Questions.Count > 0;
        }
    }

    /// <summary>Capabilities that were sent to the peer.</summary>
    public SlotTable<Export> Exports { get; } = new();

    /// <summary>The ids of the exports by their hook (the target of a capability reference).</summary>
    public Dictionary<ClientHook, uint> ExportIds { get; } = [with(ReferenceEqualityComparer.Instance)];

    /// <summary>Capabilities that the peer sent.</summary>
    public PeerTable<ImportHook> Imports { get; } = new();

    /// <summary>
    /// Promises whose calls are held back until the peer echoes a Disembargo message, so that they cannot overtake earlier calls.
    /// </summary>
    public SlotTable<Embargo> Embargoes { get; } = new();

    /// <summary>
    /// The ids of answers that were removed without waiting for the peer's Finish, because their results had no capabilities. A late
    /// pipelined call may still refer to them.
    /// </summary>
    public HashSet<uint> EarlyDropped { get; } = [];

    /// <summary>A pool of unused question entries.</summary>
    public Stack<Question> SpareQuestions { get; } = new();

    /// <summary>Messages to send, in order.</summary>
    public SendQueue SendQueue { get; } = new();

    /// <summary>Why the protocol has ended on this connection; null while it is active.</summary>
    public CloseReason? Closed { get; set; }

    /// <summary>The memory of everything in the tables besides calls of the peer in progress, in bytes. Needs no lock.</summary>
    public long HeapBytes =>
        HeldResultBytes
        + SendQueue.Bytes
        + ((long)Exports.Count * HeapCosts.Export)
        + ((long)Embargoes.Count * HeapCosts.Embargo)
        + ((long)Questions.Count * HeapCosts.Question);

    /// <summary>Whether all tables are empty. For tests that check for leaks.</summary>
    public bool IsEmpty => Questions.Count == 0 && Answers.Count == 0 && Exports.Count == 0 && Imports.Count == 0 && Embargoes.Count == 0;
}
