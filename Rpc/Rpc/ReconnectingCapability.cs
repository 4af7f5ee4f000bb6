using Wetware.Rpc.Hooks;

namespace Wetware.Rpc;

/// <summary>
/// A reference that survives its connection. The first call connects, and calls wait in order meanwhile. After connecting has failed, or
/// a call has failed as disconnected, the next call connects again. Failed calls are not repeated, because they may have been executed.
/// </summary>
public sealed class ReconnectingCapability : IDisposable
{
    private readonly Relay _relay;

    /// <summary>Creates a reference that is not connected yet.</summary>
    /// <param name="connect">
    /// Connects and returns the capability, which this object then owns. If it throws, the calls that wait for it fail: with
    /// that exception if it is an <see cref="RpcException"/>, and otherwise as disconnected.
    /// </param>
    public ReconnectingCapability(Func<Task<Capability>> connect)
    {
        ArgumentNullException.ThrowIfNull(connect);
        _relay = new Relay(connect);
        Capability = Capability.Serve(_relay);
    }

    /// <summary>The capability to call. This object owns the reference. To keep it longer, call <see cref="Capability.AddRef"/>.</summary>
    public Capability Capability { get; }

    /// <summary>Releases the reference.</summary>
    public void Dispose() => Capability.Dispose();

    private sealed class Relay(Func<Task<Capability>> connect) : IForwarder, IDisposable
    {
        private readonly Lock _gate = new();

        // The target of the calls, and the attempt to connect that resolves it. Guarded by the lock. The task fails before the waiting
        // calls do, so a caller that has seen the failure never gets the same attempt again.
        private Capability? _current;
        private Task<Capability>? _attempt;

        public async ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call)
        {
            using var target = Current();
            var request = target.NewRequest(interfaceId, methodId);
            request.Continue(call);
            request.Params.Set(call.Parameters);
            call.ReleaseParams();
            using var answer = request.Send(call.Cancellation);
            try
            {
                await answer.ConfigureAwait(false);
            }
            catch (RpcException lost) when (lost.Type == RpcErrorType.Disconnected)
            {
                Forget(target);
                throw;
            }

            call.Results.Set(answer.Results);
        }

        public void Dispose()
        {
            lock (_gate)
            {
                _current?.Dispose();
                _current = null;
            }
        }

        private Capability Current()
        {
            Capability? failed = null;
            Capability target;
            lock (_gate)
            {
                if (_current is null || _attempt is { IsFaulted: true })
                {
                    failed = _current;
                    _attempt = ConnectAsync();
                    _current = Capability.FromTask(_attempt);
                }

                target = _current.AddRef();
            }

            failed?.Dispose();
            return target;
        }

        private void Forget(Capability lost)
        {
            Capability? gone = null;
            lock (_gate)
            {
                if (_current is not null && _current.IsSame(lost))
                {
                    gone = _current;
                    _current = null;
                }
            }

            gone?.Dispose();
        }

        // A failure to connect counts as disconnected, except that an RpcException keeps its own type.
        private async Task<Capability> ConnectAsync()
        {
            try
            {
                // Runs on another thread, because the caller holds the lock.
                return await Task.Run(connect).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is not RpcException)
            {
                throw new RpcException(RpcErrorType.Disconnected, "connecting failed: " + failure.Message, null, failure);
            }
        }
    }
}
