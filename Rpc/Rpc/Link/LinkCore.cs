using System.Diagnostics;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Rpc.Flow;
using Wetware.Rpc.Hooks;
using Wetware.Rpc.Tracing;
using Wetware.Rpc.Transport;
using Wetware.Rpc.Vat;

namespace Wetware.Rpc.Link;

/// <summary>
/// The state that the parts of one connection share: the lock, the tables that it guards, and the transport. The connection's loop is the
/// thread that currently handles a batch of received messages. A question is a call that this side has sent.
/// </summary>
internal sealed class LinkCore : IVatLink
{
    [ThreadStatic]
    private static LinkCore? t_looping;

    // The connections that have unsent answers in this thread's AnswerBatch.
    [ThreadStatic]
    private static List<LinkCore>? t_gathered;

    [ThreadStatic]
    private static bool t_isGathering;

    private LinkCore? _outerLoop;

    // The other connections to which this connection's receiving thread has relayed messages in its current batch. Invariant: empty between
    // batches.
    private List<LinkCore>? _relayedTo;

    public LinkCore(RpcConnection connection, FrameTransport transport, RpcOptions options, ClientHook bootstrap)
    {
        Connection = connection;
        Guard = new(connection.Fail);
        Transport = transport;
        Options = options;
        Tables = new Tables(this) { PeerCallsMax = options.PeerCallsMax, CanAnswersWait = options.SilenceMax is not null };
        var descriptors = new Descriptors(Tables);
        Outbound = new Outbound(Tables, descriptors);
        Returns = new Returns(Tables, descriptors, Outbound);
        Inbound = new Inbound(Tables, descriptors, Outbound, Returns, bootstrap);
        Budget = new InboundBudget(options, Tables);
        Effects = new EffectRunner(Budget, Gate, Guard, options.StallMax);
        Quota = options.Memory ?? new MemoryQuota(Limits.PeerBytesMax);
        Calls = new CallTraffic(this);
        Backlog = new StreamBacklog(this);
        References = new ReferenceTraffic(this);
    }

    /// <summary>The connection itself.</summary>
    public RpcConnection Connection { get; }

    /// <summary>Runs the background work of the connection, and ends the connection if that work throws.</summary>
    public Guard Guard { get; }

    /// <summary>Guards the tables. No application code runs under it.</summary>
    public Lock Gate { get; } = new();

    /// <summary>The transport that sends and receives the frames.</summary>
    public FrameTransport Transport { get; }

    /// <summary>The options of the connection.</summary>
    public RpcOptions Options { get; }

    /// <summary>The state of the protocol; guarded by the connection's lock.</summary>
    public Tables Tables { get; }

    /// <summary>Creates the messages of this side. Guarded by the connection's lock.</summary>
    public Outbound Outbound { get; }

    /// <summary>Handles the messages of the peer. Guarded by the connection's lock.</summary>
    public Inbound Inbound { get; }

    /// <summary>Handles the peer's answers to the calls of this side. Guarded by the connection's lock.</summary>
    public Returns Returns { get; }

    /// <summary>Limits the memory of the peer's calls in progress. Further calls wait or are refused.</summary>
    public InboundBudget Budget { get; }

    /// <summary>Runs the actions that the tables collected under the lock and that must run outside it.</summary>
    public EffectRunner Effects { get; }

    /// <summary>Sends calls and answers.</summary>
    public CallTraffic Calls { get; }

    /// <summary>The streaming calls that wait for room on the connection.</summary>
    public StreamBacklog Backlog { get; }

    /// <summary>Tracks the capability references that were sent and received.</summary>
    public ReferenceTraffic References { get; }

    /// <inheritdoc/>
    public FailedStreams FailedStreams { get; } = new();

    /// <summary>Limits the total memory that this side holds for the peer. Exceeding it ends the connection.</summary>
    public MemoryQuota Quota { get; }

    /// <summary>The bytes of memory that this side holds for the peer now.</summary>
    public long HeapBytes => Budget.Bytes + Tables.HeapBytes + Calls.Building.Bytes + FailedStreams.HeapBytes + PartialBytes;

    /// <summary>The memory of a message that has partly arrived, in bytes. Written by the receiving thread.</summary>
    public int PartialBytes
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>The number of reads that have returned bytes. Written by the receiving thread.</summary>
    public long Received { get; set; }

    /// <summary>Whether at least one complete message has arrived from the peer. Written by the receiving thread.</summary>
    public bool HasSpoken
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    BuildBudget ILink.Building => Calls.Building;

    bool ILink.ContinuesElsewhere => Calls.ContinuesElsewhere;

    bool ILink.HasEnded => Tables.Closed is not null;

    PeerAddress? ILink.Peer => Calls.Peer;

    Activity? ILink.Origin => Options.Origin;

    void ILink.Deliver(RemoteHook hook, CallContext call) => Calls.Deliver(hook, call);

    bool ILink.Abandon(OutgoingCall call, uint version) => Calls.Abandon(call, version);

    RpcException? ILink.RefusalToReturn(RpcMessage results) => Calls.RefusalToReturn(results);

    void ILink.Return(IncomingCall call, RpcMessage? results, RpcException? error) => Calls.Return(call, results, error);

    void ILink.Handled(IncomingCall call) => Effects.Handled(call);

    void ILink.CompleteFromElsewhere(Taker taker, RpcMessage? results, RpcException? error) =>
        Calls.CompleteFromElsewhere((QuestionTaker)taker, results, error);

    PipelineHook? ILink.Pipeline(OutgoingCall call, uint version, PipelinePath path) => References.Pipeline(call, version, path);

    void ILink.Pass(RemoteHook hook, IOrderMark mark) => References.Pass(hook, mark);

    bool ILink.AddListener(RemoteHook hook, ISettleListener listener) => References.AddListener(hook, listener);

    void ILink.LetGo(RemoteHook hook) => References.LetGo(hook);

    IFlowController ILink.NewFlowController() => Options.FlowControl();

    IncomingCall IVatLink.NewAnswer(uint answerId, ulong interfaceId, ushort methodId, RpcMessage? parameters, bool keepsResults) =>
        IncomingCall.Rent(this, answerId, interfaceId, methodId, parameters, keepsResults);

    PromiseHook IVatLink.NewPromise()
    {
        var promise = new PromiseHook();
        promise.AddReference();
        return promise;
    }

    ClientHook IVatLink.FindPipelined(IncomingCall answer, PipelinePath path)
    {
        var found = answer.FindPipelined(path, answer.Version);
        Invariant.Check(found is not null);
        return found;
    }

    CallExtension IVatLink.ExtensionOf(OutgoingCall call) => new(call.Trace, call.Source.AliasAt(this), call.Source.HasSeenFailure);

    void IVatLink.Rerouting(RemoteHook hook, ImportHook? next, List<Effect> effects) => Backlog.Reroute(hook, next, effects);

    RpcException IVatLink.Disclose(RpcException error) => ErrorDisclosure.ForPeer(error, Options);

    void IVatLink.PeerHasReleased(ClientHook target) => FailedStreams.Released(target);

    void IVatLink.ExportSettled(ExportListener listener, ClientHook promise) => References.ExportSettled(listener, promise);

    void IVatLink.Disembargoed(uint embargoId, RemoteHook? pointsBack) => References.Disembargoed(embargoId, pointsBack);

    /// <summary>Marks this thread as the connection's receiving thread for one batch of messages.</summary>
    public void LoopBegins()
    {
        Invariant.Check(_relayedTo is not { Count: > 0 });
        _outerLoop = t_looping;
        t_looping = this;
    }

    /// <summary>Undoes <see cref="LoopBegins"/>, and flushes the other connections to which this batch relayed messages.</summary>
    public void LoopEnds()
    {
        t_looping = _outerLoop;
        SendRelayed();
    }

    /// <summary>
    /// Called when the transport has ended, on any thread. Ends this thread's batch, if it is in one, so that the thread's later writes are
    /// not deferred.
    /// </summary>
    public static void LoopStops()
    {
        var loop = t_looping;
        t_looping = null;
        loop?.SendRelayed();
    }

    /// <summary>
    /// Sends a relayed call or answer: one that this process only passes on for another caller. If another connection's receiving thread
    /// relays it, the write is deferred to the end of that thread's batch, so that one write covers all relayed messages.
    /// </summary>
    public void FlushRelayed()
    {
        if (t_looping is not { } loop)
        {
            Transport.Flush();
        }
        else if (!ReferenceEquals(loop, this) && !(loop._relayedTo ??= []).Contains(this))
        {
            loop._relayedTo.Add(this);
        }
    }

    /// <summary>
    /// Sends the waiting messages. On this connection's receiving thread, the write is deferred to the end of the batch of received
    /// messages.
    /// </summary>
    public void Flush()
    {
        if (!ReferenceEquals(t_looping, this))
        {
            Transport.Flush();
        }
    }

    /// <summary>
    /// Sends a call like <see cref="Flush"/>. Callers on the thread pool are not in a batch of received messages, so when many calls are in
    /// flight, their writes are combined by the thread pool instead.
    /// </summary>
    public void FlushCall()
    {
        if (Calls.ContinuesElsewhere && Tables.Questions.Count >= Limits.BurstCallsMin && t_looping is null)
        {
            Transport.FlushBurst();
        }
        else
        {
            Flush();
        }
    }

    /// <summary>Sends the waiting messages like <see cref="Flush"/>, or at the end of the thread's <see cref="AnswerBatch"/>.</summary>
    public void FlushAnswer(bool isRelayed)
    {
        if (isRelayed && !t_isGathering)
        {
            FlushRelayed();
        }
        else if (!t_isGathering)
        {
            Flush();
        }
        else if (!t_gathered!.Contains(this))
        {
            t_gathered.Add(this);
        }
    }

    /// <summary>Starts to gather the answers that this thread sends.</summary>
    /// <returns>False if this thread is already gathering.</returns>
    public static bool TryGather()
    {
        var isFirst = !t_isGathering;
        t_isGathering = true;
        t_gathered ??= [];
        return isFirst;
    }

    /// <summary>Sends the gathered answers.</summary>
    public static void SendGathered()
    {
        Invariant.Check(t_isGathering);
        t_isGathering = false;
        foreach (var core in t_gathered!)
        {
            core.Flush();
        }

        t_gathered.Clear();
    }

    /// <summary>
    /// Ends the connection if the peer exceeds its memory quota or has too many failed streams, or if the send queue holds more than twice
    /// its limit. Must not be called under a lock.
    /// </summary>
    public void EndIfFull()
    {
        Quota.Report(HeapBytes);
        if (FailedStreams.HasOverflowed)
        {
            Connection.End(
                new CloseReason(
                    CloseKind.ProtocolError,
                    $"more than {Limits.FailedStreamsMax} failed streams were neither ended nor released"
                )
            );
        }

        var bytes = Tables.SendQueue.Bytes;
        if (bytes > 2 * Options.SendQueueBytesMax)
        {
            Connection.End(
                new CloseReason(CloseKind.SendQueueFull, $"messages that take {bytes} bytes wait for the peer, which does not read")
            );
        }
    }

    /// <summary>The question of a call, if it is still open. Must be called under the connection's lock.</summary>
    public Question? FindQuestion(OutgoingCall call, uint version) =>
        Tables.Closed is null
        && Tables.Questions.TryGet(call.QuestionId, out var question)
        && ReferenceEquals(question.Call, call)
        && question.CallVersion == version
            ? question
            : null;

    /// <summary>
    /// Sends Finish for a question whose caller has gone, unless a capability in its results is still referenced. Must be called under the
    /// connection's lock.
    /// </summary>
    public void FinishIfUnwanted(uint id, Question question)
    {
        if (question.Pipelines.Count == 0)
        {
            Outbound.Finish(id, question, releaseResultCaps: true, question.IsReturned);
        }
    }

    private void SendRelayed()
    {
        Invariant.Check(!ReferenceEquals(t_looping, this));
        for (var i = 0; i < _relayedTo?.Count; i++)
        {
            _relayedTo[i].Flush();
        }

        _relayedTo?.Clear();
    }
}
