using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Rpc.Hooks;
using Wetware.Rpc.Tracing;
using Wetware.Rpc.Vat;

namespace Wetware.Rpc.Link;

/// <summary>
/// Runs effects: actions, such as delivering a call, that the protocol collects under the connection's lock and that must run outside it.
/// New calls of the peer wait while its calls in progress use up their memory budget.
/// </summary>
internal sealed class EffectRunner(InboundBudget budget, Lock gate, Guard guard, TimeSpan stallMax)
{
    private volatile ClientHook? _refused;

    /// <summary>
    /// From now on, fails the peer's new calls to <c>target</c>. Used when the connection drains before a graceful close.
    /// </summary>
    public void Refuse(ClientHook target) => _refused = target;

    /// <summary>
    /// Reports that a call of the peer has been handled. Starts waiting calls if that has freed enough of the memory budget.
    /// </summary>
    public void Handled(IncomingCall call)
    {
        if (budget.Done(call.Bytes))
        {
            StartWaiting();
        }
    }

    /// <summary>
    /// Starts waiting calls while the budget allows it. One thread does this at a time: the one to which the budget's <c>Done</c> or
    /// <c>Sent</c> returned true.
    /// </summary>
    public void StartWaiting()
    {
        while (budget.NextWaiting() is { } waiting)
        {
            Start(waiting);
        }
    }

    /// <summary>Runs the effects of a list, and clears it. Must not be called under a lock.</summary>
    public void Run(List<Effect> effects)
    {
        Invariant.Check(!gate.IsHeldByCurrentThread);
        // Running an effect can cause further effects. Those are collected in separate lists, so this list does not change.
        for (var i = 0; i < effects.Count; i++)
        {
            Run(effects[i]);
        }

        effects.Clear();
    }

    /// <summary>Fails the waiting calls after the connection has ended.</summary>
    public void FailWaiting(CloseReason reason)
    {
        while (budget.TakeWaiting() is { } waiting)
        {
            Fail(waiting, reason);
        }
    }

    private void Run(in Effect effect)
    {
        switch (effect.Kind)
        {
            case EffectKind.Deliver:
                if (Instruments.WatchesServers)
                {
                    ((IncomingCall)effect.Argument!).BeginSpan();
                }

                RunWithinBudget(_refused is null ? effect : Screened(in effect));
                break;
            case EffectKind.Pass:
                RunWithinBudget(in effect);
                break;
            case EffectKind.Complete:
                ((CallContext)effect.Subject).CompleteWith((RpcMessage)effect.Argument!);
                break;
            case EffectKind.Fail:
                ((CallContext)effect.Subject).Fail((RpcException)effect.Argument!);
                break;
            case EffectKind.Settle:
                var promise = (PromiseHook)effect.Subject;
                promise.Settle((ClientHook)effect.Argument!);
                promise.Release();
                break;
            case EffectKind.Listen:
                ((ClientHook)effect.Subject).WhenSettled((ISettleListener)effect.Argument!);
                break;
            case EffectKind.Cancel:
                ((CallContext)effect.Subject).Cancel();
                break;
            case EffectKind.Release:
                ((ClientHook)effect.Subject).Release();
                break;
            case EffectKind.Drop:
                ((RpcMessage)effect.Subject).Release();
                break;
            case EffectKind.Forget:
                ((IncomingCall)effect.Subject).DropOwner();
                break;
            case EffectKind.Forward:
                ((IncomingCall)effect.Subject).ForwardPipelined();
                ((IncomingCall)effect.Subject).DropOwner();
                break;
            case EffectKind.Announce:
                ((RemoteHook)effect.Subject).Announce();
                ((RemoteHook)effect.Subject).Release();
                break;
            case EffectKind.TakeResults:
                ((IncomingCall)effect.Subject).GiveTo((Taker)effect.Argument!);
                ((IncomingCall)effect.Subject).DropOwner();
                break;
            default:
                Invariant.Fail("unknown effect");
                break;
        }
    }

    private Effect Screened(in Effect call)
    {
        Invariant.Check(call.Kind == EffectKind.Deliver);
        var target = (ClientHook)call.Subject;
        if (!ReferenceEquals(target.Innermost(), _refused!.Innermost()))
        {
            return call;
        }

        target.Release();
        return new Effect(
            call.Kind,
            new BrokenHook(RpcException.Disconnected("the server is shutting down; the call was not started")),
            call.Argument
        );
    }

    private void RunWithinBudget(in Effect effect)
    {
        var bytes = effect.Kind == EffectKind.Deliver ? ((IncomingCall)effect.Argument!).Bytes : 0;
        switch (budget.Decide(in effect, bytes))
        {
            case CallVerdict.Start:
                Start(in effect);
                break;
            case CallVerdict.Refuse:
                var call = (IncomingCall)effect.Argument!;
                var error = new RpcException(RpcErrorType.Overloaded, "too many calls are in progress on this connection");
                call.Source.Refuse((ClientHook)effect.Subject, call, error);
                call.Fail(error);
                ((ClientHook)effect.Subject).Release();
                break;
            case CallVerdict.Wait when budget.BeginWatch():
                guard.ContinueAfter(Task.Delay(stallMax), EndStall);
                break;
            default:
                break;
        }
    }

    private void EndStall()
    {
        if (budget.EndStall(out var looksAgain))
        {
            StartWaiting();
        }

        if (looksAgain)
        {
            guard.ContinueAfter(Task.Delay(stallMax), EndStall);
        }
    }

    private static void Fail(Effect waiting, CloseReason reason)
    {
        if (waiting.Kind == EffectKind.Deliver)
        {
            ((IncomingCall)waiting.Argument!).Fail(reason.ToException());
        }

        ((ClientHook)waiting.Subject).Release();
    }

    private static void Start(in Effect effect)
    {
        var hook = (ClientHook)effect.Subject;
        if (effect.Kind == EffectKind.Deliver)
        {
            hook.Deliver((IncomingCall)effect.Argument!);
        }
        else
        {
            hook.Pass((IOrderMark)effect.Argument!);
        }

        hook.Release();
    }
}
