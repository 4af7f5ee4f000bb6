using Wetware.Core;
using Wetware.Rpc.Hooks;
using Wetware.Rpc.Vat;

namespace Wetware.Rpc.Link;

/// <summary>
/// Bounds the bytes that all streams of a connection have in flight, so that the peer never has to refuse them. A streaming call beyond the
/// bound waits here. Guarded by the connection's lock. Invariant: no call overtakes a waiting call to the same object.
/// </summary>
/// <remarks>
/// A stream's own window cannot do that: 60 streams that each send one chunk of 2 MiB are within their windows, and exceed the 96 MiB that
/// the peer takes. The peer's limits are not known, so the defaults are assumed, or this side's own if they are larger.
/// <para>
/// A stream with calls in flight gets room up to the bytes of the peer's running calls, 32 MiB. One without any gets room up to the bytes
/// of its waiting calls, 64 MiB. So streams whose readers have paused leave room for the others. Plain calls never wait here, but
/// they take from those 64 MiB. One streaming call may use all 96 MiB, because the plain ones may depend on it.
/// </para>
/// </remarks>
internal sealed class StreamBacklog(LinkCore core)
{
    private readonly long _busyBytesMax = Math.Max(Limits.InboundCallBytesMax, core.Options.InboundCallBytesMax);
    private readonly long _idleBytesMax = Math.Max(Limits.WaitingCallBytesMax, core.Options.InboundCallBytesMax);

    // The objects with waiting calls, in the order in which they began to wait. Each key has a reference.
    private readonly OrderedDictionary<RemoteHook, Line> _lines = [];

    /// <summary>Needs no lock: a call that begins to wait meanwhile has calls in flight, whose answers cause another look.</summary>
    public bool IsEmpty => _lines.Count == 0;

    /// <summary>At least the memory that the peer counts for a call.</summary>
    public static long CostOf(OutgoingCall call)
    {
        // A pooled array is up to a quarter larger than its content, and a small one up to twice as large.
        var bytes = call.SentBytesMax;
        var spare = bytes <= SmallArrays.BytesMax ? Math.Max(bytes, Limits.FrameBytesKept) : bytes / 4;
        return HeapCosts.Call + HeapCosts.Message + bytes + spare;
    }

    /// <summary>The error for a sender that piles up calls without awaiting them; otherwise null.</summary>
    public RpcException? Refusal(RemoteHook hook) =>
        !IsEmpty && _lines.TryGetValue(hook, out var line) && line.Bytes > core.Options.SendQueueBytesMax
            ? new(RpcErrorType.Overloaded, "too many streaming calls wait for room on the connection; await each of them")
            : null;

    /// <summary>Takes over a streaming call that must wait. Returns false if the call may be sent now.</summary>
    public bool TryHold(RemoteHook hook, OutgoingCall call)
    {
        if (!call.Source.IsStreaming(call))
        {
            return false;
        }

        var cost = CostOf(call);
        if ((Fits(hook, cost) && !_lines.ContainsKey(hook)) || !call.Source.BreaksStream(call))
        {
            return false;
        }

        call.HoldBack();
        LineOf(hook).Add(call, cost);
        return true;
    }

    /// <summary>Sends the waiting calls for which there is room now. After the end of the connection, it fails all.</summary>
    public void SendWhatFits(List<Effect> effects)
    {
        for (var i = 0; i < _lines.Count; i++)
        {
            var (hook, line) = _lines.GetAt(i);
            while (line.Calls.TryPeek(out var next) && (core.Tables.Closed is not null || Fits(hook, next.Cost)))
            {
                core.Calls.SendHeld(hook, line.Take(), effects);
            }

            if (line.Calls.Count == 0)
            {
                _lines.RemoveAt(i--);
                effects.Add(new Effect(EffectKind.Release, hook));
            }
        }
    }

    /// <summary>Sends the waiting calls that a call must not overtake: those to its target, and to the capabilities that it carries.</summary>
    public void SendAheadOf(RemoteHook hook, RpcMessage parameters, List<Effect> effects)
    {
        SendAll(hook, effects);
        for (var i = 0; !IsEmpty && i < parameters.CapabilityCount; i++)
        {
            if (parameters.HookAt(i)?.Innermost() is RemoteHook carried)
            {
                SendAll(carried, effects);
            }
        }
    }

    /// <summary>Sends the waiting calls to an object, whatever the room.</summary>
    public void SendAll(RemoteHook hook, List<Effect> effects) => Reroute(hook, next: null, effects);

    /// <inheritdoc cref="IVatLink.Rerouting"/>
    public void Reroute(RemoteHook hook, ImportHook? next, List<Effect> effects)
    {
        if (IsEmpty || !_lines.Remove(hook, out var line))
        {
            return;
        }

        foreach (var (call, cost) in line.Calls)
        {
            if (next is null)
            {
                core.Calls.SendHeld(hook, call, effects);
            }
            else
            {
                LineOf(next).Add(call, cost);
            }
        }

        effects.Add(new Effect(EffectKind.Release, hook));
    }

    private bool Fits(RemoteHook hook, long cost)
    {
        var (streams, all) = (core.Tables.StreamBytes, core.Tables.CallBytes);
        if (streams == 0)
        {
            return all == 0 || all + cost - _busyBytesMax <= _idleBytesMax;
        }

        return all + cost <= _idleBytesMax && (hook.StreamBytes == 0 || streams + cost <= _busyBytesMax);
    }

    private Line LineOf(RemoteHook hook)
    {
        if (!_lines.TryGetValue(hook, out var line))
        {
            _ = hook.AddReference();
            _lines.Add(hook, line = new());
        }

        return line;
    }

    private sealed class Line
    {
        public Queue<(OutgoingCall Call, long Cost)> Calls { get; } = new();

        public long Bytes { get; private set; }

        public void Add(OutgoingCall call, long cost)
        {
            Calls.Enqueue((call, cost));
            Bytes += cost;
        }

        public OutgoingCall Take()
        {
            var (call, cost) = Calls.Dequeue();
            Bytes -= cost;
            return call;
        }
    }
}
