using Wetware.Rpc.Hooks;
using Wetware.Rpc.Vat;

namespace Wetware.Rpc.Link;

/// <summary>
/// Manages the capability references of one connection: it creates promises for future results, reports resolutions and releases to the
/// peer, and forwards ordering markers. Such a marker travels behind earlier calls, to show when they have all been delivered. A question
/// is a call that this side has sent.
/// </summary>
internal sealed class ReferenceTraffic(LinkCore core)
{
    /// <summary>Sends an ordering marker behind the earlier calls to a remote capability.</summary>
    public void Pass(RemoteHook hook, IOrderMark mark)
    {
        ClientHook? next;
        mark.ComesBy(hook);
        var effects = EffectLists.Rent();
        lock (core.Gate)
        {
            core.Backlog.SendAll(hook, effects);
            next = hook.Resolution?.AddReference();
        }

        if (effects.Count > 0)
        {
            core.Effects.Run(effects);
            core.Flush();
        }

        EffectLists.Return(effects);
        if (next is null)
        {
            mark.Arrived(hook);
        }
        else
        {
            next.Pass(mark);
            next.Release();
        }
    }

    /// <summary>Adds a listener to a promise of the peer.</summary>
    /// <returns>False if the promise has been resolved.</returns>
    public bool AddListener(RemoteHook hook, ISettleListener listener)
    {
        lock (core.Gate)
        {
            if (!hook.IsUnsettled)
            {
                return false;
            }

            hook.AddListener(listener);
            return true;
        }
    }

    /// <summary>Returns a promise for a capability in the future results of a call that was sent to the peer.</summary>
    /// <returns>The caller owns one reference. Null if the question has ended.</returns>
    public PipelineHook? Pipeline(OutgoingCall call, uint version, PipelinePath path)
    {
        lock (core.Gate)
        {
            if (core.FindQuestion(call, version) is not { } question)
            {
                return null;
            }

            var hook = new PipelineHook(core, call.QuestionId, path);
            question.Pipelines.Add(hook);
            return hook;
        }
    }

    /// <summary>Called when the last reference to a remote capability has been released.</summary>
    public void LetGo(RemoteHook hook)
    {
        lock (core.Gate)
        {
            if (core.Tables.Closed is not null)
            {
                return;
            }

            if (hook is ImportHook import)
            {
                core.Outbound.Release(import);
            }
            else if (
                hook is PipelineHook pipeline
                && core.Tables.Questions.TryGet(pipeline.QuestionId, out var question)
                && question.Pipelines.Remove(pipeline)
                && question.Call is null
            )
            {
                core.FinishIfUnwanted(pipeline.QuestionId, question);
            }
        }

        core.Flush();
    }

    /// <summary>Tells the peer that a promise that this side exported to it has been resolved.</summary>
    public void ExportSettled(ExportListener listener, ClientHook promise)
    {
        var effects = EffectLists.Rent();
        lock (core.Gate)
        {
            if (core.Tables.Closed is null)
            {
                core.Outbound.Resolve(listener, promise, effects);
            }
        }

        core.Effects.Run(effects);
        EffectLists.Return(effects);
        core.Flush();
    }

    /// <summary>
    /// Echoes the peer's Disembargo message. Called when every call that the peer sent before that message has been delivered.
    /// </summary>
    public void Disembargoed(uint embargoId, RemoteHook? pointsBack)
    {
        if (pointsBack is null)
        {
            core.Connection.EndWithAbort(
                new CloseReason(CloseKind.ProtocolError, "the peer broke the protocol: a disembargo names a capability that is not its own")
            );
            return;
        }

        lock (core.Gate)
        {
            if (core.Tables.Closed is null)
            {
                core.Tables.SendQueue.Add(RpcMessage.NewDisembargo(pointsBack, Wire.ReceiverLoopback, embargoId));
            }
        }

        core.Flush();
    }
}
