using Wetware.Capnp;
using Wetware.Core;
using Wetware.Rpc.Hooks;
using Wetware.Rpc.Tracing;
using Wetware.Rpc.Vat;

namespace Wetware.Rpc.Link;

/// <summary>
/// Sends the calls and answers of one connection. It takes outgoing calls from hooks (the targets of capability references), records them
/// in the protocol's tables, and returns the answers to the peer's calls. A question is a call that this side has sent.
/// </summary>
internal sealed class CallTraffic(LinkCore core)
{
    /// <summary>The memory budget for the results that local handlers are building for the peer's calls.</summary>
    public BuildBudget Building { get; } = new(core.Options.BuildingResultBytesMax);

    /// <summary>Whether code that awaits an answer continues on the thread pool.</summary>
    public bool ContinuesElsewhere { get; } = core.Options.RunContinuationsAsynchronously;

    /// <summary>The peer's address, for tracing spans; null if it is unknown.</summary>
    public PeerAddress? Peer { get; } = PeerAddress.Of(core.Transport.Peer);

    /// <summary>The error to report if the peer may not receive these results; null if it may.</summary>
    public RpcException? RefusalToReturn(RpcMessage results)
    {
        if (results.SentBytesMax > FrameBytesMax)
        {
            return TooLarge("the message with the results", results.SentBytesMax);
        }

        var count = results.CapabilityCount;
        if (count == 0)
        {
            return null;
        }

        lock (core.Gate)
        {
            return HasRoomFor(count) ? null : TooManyExports();
        }
    }

    /// <summary>Sends a call to a remote capability.</summary>
    public void Deliver(RemoteHook hook, CallContext call)
    {
        if (call.Source.Reach(hook, call) is { } failure)
        {
            call.Fail(failure);
        }
        else if (hook.Resolution is { } resolution)
        {
            // Deliver the original call, not a copy, so that it can still become a tail call if the resolution leads back to its sender.
            resolution.Deliver(call);
        }
        else if (call is IncomingCall incoming)
        {
            Forward(hook, incoming);
        }
        else
        {
            Send(hook, (OutgoingCall)call, null);
        }
    }

    /// <summary>Sends or fails a call that has waited in the backlog. Runs under the connection's lock.</summary>
    public void SendHeld(RemoteHook hook, OutgoingCall call, List<Effect> effects)
    {
        if ((call.Source.Recheck() ?? Refusal(call)) is { } refusal)
        {
            effects.Add(new Effect(EffectKind.Fail, call, refusal));
            return;
        }

        Ask(hook, call, tailOf: null, effects);
    }

    /// <summary>Abandons a question whose sender no longer wants the answer.</summary>
    /// <returns>Whether the question was still open. If so, the code that called this method must complete the call.</returns>
    public bool Abandon(OutgoingCall call, uint version)
    {
        lock (core.Gate)
        {
            if (core.FindQuestion(call, version) is not { } question)
            {
                return false;
            }

            question.Call = null;
            core.FinishIfUnwanted(call.QuestionId, question);
        }

        core.Flush();
        return true;
    }

    /// <summary>Answers a call of the peer. The results are borrowed: the call releases them.</summary>
    public void Return(IncomingCall call, RpcMessage? results, RpcException? error)
    {
        var effects = EffectLists.Rent();
        if (error is not null)
        {
            core.Options.Pace?.Failed();
        }

        if (error is not null && !call.IsCanceled)
        {
            ErrorDisclosure.Log(error, core.Options);
        }

        lock (core.Gate)
        {
            if (core.Tables.Closed is null && !call.IsForgotten && !call.IsReturned)
            {
                core.Outbound.Return(call, results, error, effects);
            }

            Dependencies.Ended(call, effects);
        }

        core.Effects.Run(effects);
        EffectLists.Return(effects);
        core.FlushAnswer(isRelayed: call.HasTail);
        core.EndIfFull();
    }

    /// <summary>Completes a call of this side with the results of a tail call that the peer made back to this side.</summary>
    public void CompleteFromElsewhere(QuestionTaker taker, RpcMessage? results, RpcException? error)
    {
        var effects = EffectLists.Rent();
        lock (core.Gate)
        {
            core.Returns.Taken(taker, results, error, effects);
        }

        core.Effects.Run(effects);
        EffectLists.Return(effects);
        core.Flush();
    }

    // Forwards a received call to a remote capability. If the target is at the peer that sent the call, the call goes back as a tail call,
    // so that its results never pass through this process. Otherwise this side makes a new call and relays its results.
    private void Forward(RemoteHook hook, IncomingCall call)
    {
        var tail = OutgoingCall.Rent(hook, call.InterfaceId, call.MethodId);
        tail.ContinueForwarded(call);
        tail.Params = call.Params!.CopyParams(call.InterfaceId, call.MethodId);
        call.ReleaseParams();
        if (ReferenceEquals(call.Link, core) && !call.KeepsResults && !call.IsOnlyPipelined)
        {
            tail.PrepareFor(call);
            Send(hook, tail, call);
        }
        else
        {
            tail.SendFor(call);
        }
    }

    private void Send(RemoteHook hook, OutgoingCall call, IncomingCall? tailOf)
    {
        var isRelayed = call.IsTail;
        ClientHook? next = null;
        RpcException? error = null;
        if (call.Span is { } span)
        {
            call.Leaves(span, Peer);
        }

        var effects = EffectLists.Rent();
        lock (core.Gate)
        {
            if (hook.Resolution is { } resolution)
            {
                next = resolution.AddReference();
            }
            else if ((call.Source.Recheck() ?? Refusal(call) ?? core.Backlog.Refusal(hook)) is { } refusal)
            {
                error = refusal;
            }
            else if (tailOf is not null || !core.Backlog.TryHold(hook, call))
            {
                core.Backlog.SendAheadOf(hook, call.Params!, effects);
                Ask(hook, call, tailOf, effects);
            }
        }

        if (next is not null)
        {
            next.Deliver(call);
            next.Release();
        }
        else if (error is not null)
        {
            call.Fail(error);
        }
        else
        {
            core.Effects.Run(effects);
            call.ForwardPipelined();
            FlushAndCharge(isRelayed);
        }

        EffectLists.Return(effects);
    }

    private void Ask(RemoteHook hook, OutgoingCall call, IncomingCall? tailOf, List<Effect> effects)
    {
        var asTail = tailOf is { IsForgotten: false, IsReturned: false };
        var id = core.Outbound.Call(hook, call, asTail, StreamBacklog.CostOf(call), call.Source.IsStreaming(call), effects);
        call.BindTo(core, id);
        if (asTail)
        {
            core.Outbound.ReturnFromOther(tailOf!, id);
            tailOf!.IsTailed = true;
        }
    }

    private void FlushAndCharge(bool isRelayed)
    {
        if (isRelayed)
        {
            core.FlushRelayed();
        }
        else
        {
            core.FlushCall();
        }

        // Count the new question's memory towards the peer's quota, so that calls to a peer that never answers cannot pile up beyond that
        // quota.
        core.Quota.Report(core.HeapBytes);
    }

    private RpcException? Refusal(OutgoingCall call) =>
        core.Tables.Closed is { } closed ? closed.ToException()
        : call.IsCanceled ? RpcException.Canceled()
        : call.SentBytesMax > FrameBytesMax ? TooLarge("the message with the parameters", call.SentBytesMax)
        : core.Tables.Questions.Count >= core.Options.OutstandingCallsMax ? Overloaded("too many calls wait for an answer from the peer")
        : core.Tables.SendQueue.Bytes > core.Options.SendQueueBytesMax
            ? Overloaded("the send queue is full, because the peer does not read")
        : !HasRoomFor(call.Params!.CapabilityCount) ? TooManyExports()
        : null;

    // The peer's frame limit is not known, so assume the default or this side's own limit, whichever is larger. Peers that exchange larger
    // frames raise the option on both sides.
    private long FrameBytesMax => Math.Max(Limits.FrameBytesMax, core.Options.FrameBytesMax);

    // An oversized message fails here. If it were sent, the peer would end the connection and so fail all other calls too.
    private RpcException TooLarge(string what, long bytes) =>
        RpcException.From(WetwareException.TooLarge(what, bytes, new ExceededLimit(nameof(FrameBytesMax), FrameBytesMax)));

    private static RpcException TooManyExports() =>
        Overloaded("the peer holds too many capabilities of this side and does not release them");

    private static RpcException Overloaded(string reason) => new(RpcErrorType.Overloaded, reason);

    // The count of new exports is an upper bound: it includes capabilities that are already exported or that belong to the peer. That is
    // harmless, because only a peer that leaks references comes so close to the limit.
    private bool HasRoomFor(int capabilities) => capabilities == 0 || core.Tables.Exports.Count + capabilities <= core.Options.ExportsMax;
}
