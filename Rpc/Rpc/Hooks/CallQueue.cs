using Wetware.Core;

namespace Wetware.Rpc.Hooks;

/// <summary>
/// The order of the calls to one local object. While a streaming call runs, later calls wait. When it has ended, they start in order, up to
/// the next streaming call. Invariant: a call waits only while <see cref="_isHeld"/>, and no call overtakes a waiting one.
/// </summary>
internal sealed class CallQueue(LocalHook hook)
{
    private readonly Lock _gate = new();
    private readonly LinkedList<CallContext> _waiting = new();
    private int _holders;
    private bool _isHeld;
    private bool _isDraining;

    /// <summary>Makes later calls wait until <see cref="LetGo"/> is called.</summary>
    public void Hold()
    {
        hook.AddUse();
        lock (_gate)
        {
            _holders++;
            Volatile.Write(ref _isHeld, true);
        }
    }

    /// <summary>Queues a call if it must wait.</summary>
    /// <returns>False if the call may start now.</returns>
    public bool TryQueue(CallContext call)
    {
        if (!Volatile.Read(ref _isHeld))
        {
            return false;
        }

        lock (_gate)
        {
            if (!_isHeld || !call.BeginsToWait(this))
            {
                return false;
            }

            hook.AddUse();
            _waiting.AddLast(call.Place);
            return true;
        }
    }

    /// <summary>Releases one hold. If no other hold remains, starts the waiting calls in order.</summary>
    public void LetGo()
    {
        bool drains;
        lock (_gate)
        {
            Invariant.Check(_holders > 0 && _isHeld);
            _holders--;
            drains = _holders == 0 && !_isDraining;
            _isDraining |= drains;
        }

        while (drains && Next() is { } call)
        {
            call.EndsToWait();
            call.Run(hook);
            hook.EndUse();
        }

        hook.EndUse();
    }

    /// <summary>Fails a waiting call that was canceled. Does nothing if it has started.</summary>
    public void Dismiss(CallContext call)
    {
        lock (_gate)
        {
            if (call.Place.List is null)
            {
                return;
            }

            _waiting.Remove(call.Place);
        }

        call.EndsToWait();
        call.Fail(RpcException.Canceled());
        hook.EndUse();
    }

    private CallContext? Next()
    {
        lock (_gate)
        {
            Invariant.Check(_isDraining);
            if (_holders == 0 && _waiting.First is { } first)
            {
                _waiting.RemoveFirst();
                return first.Value;
            }

            Invariant.Check(_holders > 0 || _waiting.Count == 0);
            _isDraining = false;
            Volatile.Write(ref _isHeld, _holders > 0);
            return null;
        }
    }
}
