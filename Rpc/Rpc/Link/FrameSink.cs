using Wetware.Capnp;
using Wetware.Core.Threading;
using Wetware.Rpc.Hooks;
using Wetware.Rpc.Transport;
using Wetware.Rpc.Vat;

namespace Wetware.Rpc.Link;

/// <summary>Connects a transport to the protocol: it receives frames and provides messages to send.</summary>
internal sealed class FrameSink(LinkCore core) : ITransportSink
{
    private readonly List<Effect> _effects = [with(16)];

    public Guard Guard => core.Guard;

    public int FrameBytesMax => core.Options.FrameBytesMax;

    public int ReceiveThreadsMax => core.Options.ReceiveThreadsMax;

    public bool HasOutgoing => core.Tables.SendQueue.IsDue;

    public void BatchStarts()
    {
        core.Received++;
        core.LoopBegins();
    }

    public void Received(Frame frame)
    {
        // Any partly received frame is now complete. From here on, its memory is charged as a message instead.
        (core.PartialBytes, core.HasSpoken) = (0, true);
        core.Connection.Silence?.FrameReceived();
        try
        {
            var message = RpcMessage.FromFrame(frame);
            lock (core.Gate)
            {
                if (core.Tables.Closed is null)
                {
                    core.Inbound.Receive(message, _effects);
                }
                else
                {
                    _effects.Add(new Effect(EffectKind.Drop, message));
                }
            }

            core.Effects.Run(_effects);
            core.EndIfFull();
        }
        catch (ProtocolException broken)
        {
            core.Effects.Run(_effects);
            core.Connection.EndWithAbort(new CloseReason(CloseKind.ProtocolError, "the peer broke the protocol: " + broken.Message));
        }
        catch (DecodeException malformed)
        {
            core.Effects.Run(_effects);
            core.Connection.EndWithAbort(new CloseReason(CloseKind.Malformed, "the peer sent a malformed message: " + malformed.Message));
        }
        catch (PeerAbortException abort)
        {
            core.Effects.Run(_effects);
            core.Connection.End(new CloseReason(CloseKind.AbortedByPeer, "the peer ended the connection: " + abort.Message));
        }
    }

    public void BatchEnds(int partialBytes)
    {
        if (core.PartialBytes != partialBytes)
        {
            core.PartialBytes = partialBytes;
            core.EndIfFull();
        }

        if (partialBytes > 0)
        {
            core.Connection.Silence?.PartReceived();
        }

        if (!core.Backlog.IsEmpty)
        {
            lock (core.Gate)
            {
                core.Backlog.SendWhatFits(_effects);
            }

            core.Effects.Run(_effects);
        }

        core.LoopEnds();
        core.Transport.Flush();
    }

    public TimeSpan NextPause() =>
        core.Options.Pace is { } pace && core.Tables.Answers.Count is var open && pace.IsDue(open)
            ? pace.NextPause(open, core.HeapBytes)
            : TimeSpan.Zero;

    public void Ended(CloseReason reason)
    {
        LinkCore.LoopStops();
        core.Connection.End(reason);
    }

    public List<FramedMessage> TakeOutgoing(List<FramedMessage> empty)
    {
        lock (core.Gate)
        {
            return core.Tables.SendQueue.Take(empty);
        }
    }

    public void Written(long bytes)
    {
        core.Tables.SendQueue.Written(bytes);
        if (core.Budget.Sent())
        {
            // Some calls of the peer waited for room in the send queue. Start them on the thread pool, so that this thread can continue to
            // send.
            core.Guard.Queue(static effects => effects.StartWaiting(), core.Effects);
        }
    }
}
