using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Rpc;

namespace Wetware.Client;

/// <summary>
/// A session source that forwards to a replaceable node or connection. It lets a session be used before that node or connection exists, and
/// across its restarts. While nothing is attached, calls wait. Safe for concurrent use.
/// </summary>
internal sealed class SessionSwitch : ISessionSource
{
    private readonly Lock _gate = new();

    /// <summary>The placeholder session, which has a <see cref="Waiting"/> for each built-in service.</summary>
    private readonly HeldSession _standIn;

    /// <summary>The placeholders for those services of the application that were asked for. Guarded by <c>_gate</c>.</summary>
    private readonly Dictionary<string, Capability> _extras = [with(StringComparer.Ordinal)];

    private volatile State _state;

    /// <param name="reason">Why no source is attached yet.</param>
    /// <param name="outageMax">How long a call waits for one.</param>
    public SessionSwitch(string reason, TimeSpan outageMax)
    {
        OutageMax = outageMax;
        _standIn = HeldSession.Make(wire =>
        {
            Protocol.Release.Current.Write(wire.InitLocal().InitRelease());
            SessionParts.Fill(wire, service => Capability.Serve(new Waiting(this, service, isExtra: false)));
        });
        _state = new State(null, new GrantedServices(_standIn, new Incarnation()), reason, HasEnded: false);
    }

    public GrantedServices Current => _state is var state && state.Target is { } target ? target.Current : state.Fallback;

    public TimeSpan OutageMax { get; }

    public SessionOwner Owner { get; } = new();

    /// <summary>Why no source is attached; empty if one is.</summary>
    public string Reason => _state.Reason;

    public bool IsAttached => _state.Target is not null;

    /// <summary>Whether <see cref="End"/> was called.</summary>
    public bool HasEnded => _state.HasEnded;

    /// <summary>
    /// Sends waiting and later calls to a source. The source must use the same cluster incarnation (an identity that a restore or recovery
    /// changes) as <see cref="Current"/>.
    /// </summary>
    public void Attach(ISessionSource target) => Change(state => new(target, state.Fallback, "", HasEnded: false));

    /// <summary>Detaches the current source, so that later calls wait for the next one.</summary>
    /// <param name="reason">Why they wait.</param>
    /// <param name="incarnation">The incarnation of the next source; null if it stays the same.</param>
    public void Detach(string reason, Incarnation? incarnation = null) =>
        Change(_ =>
        {
            var last = Current;
            var waiting = new GrantedServices(_standIn, incarnation ?? last.Incarnation) { Peer = last.Peer, Server = last.Server };
            return new(null, waiting, reason, HasEnded: false);
        });

    /// <summary>Fails the waiting calls. Later ones throw <see cref="ObjectDisposedException"/>.</summary>
    /// <param name="reason">The message of these exceptions.</param>
    public void End(string reason)
    {
        Change(_ =>
        {
            var last = Current;
            last.End(reason);
            return new(null, last, reason, HasEnded: true);
        });
        lock (_gate)
        {
            _standIn.Dispose();
            foreach (var extra in _extras.Values)
            {
                extra.Dispose();
            }

            _extras.Clear();
        }

        Owner.End(reason);
    }

    public Capability FindExtra(string name)
    {
        lock (_gate)
        {
            if (_state is not { Target: null, HasEnded: false })
            {
                return Current.FindExtra(name);
            }

            if (!_extras.TryGetValue(name, out var waiting))
            {
                _extras[name] = waiting = Capability.Serve(new Waiting(this, name, isExtra: true));
            }

            return waiting;
        }
    }

    /// <summary>Waits until a source is attached.</summary>
    /// <returns>Null if there will be none.</returns>
    /// <exception cref="WetwareException">None was attached within <see cref="OutageMax"/>.</exception>
    public async ValueTask<ISessionSource?> WaitAsync(CancellationToken cancellationToken)
    {
        var started = TimeProvider.System.GetTimestamp();
        State state;
        while ((state = _state) is { Target: null, HasEnded: false })
        {
            // Wait for the remaining time, because a timer can fire early. If this call failed early, the caller would have time left for a
            // retry, which would wait for the full timeout again.
            var left = Math.Ceiling((OutageMax - TimeProvider.System.GetElapsedTime(started)).TotalMilliseconds);
            if (left <= 0)
            {
                throw new WetwareException(
                    FailureReason.Unavailable,
                    $"waited {OutageMax.TotalSeconds:0.###} s, but {Reason}",
                    new TimeoutException()
                );
            }

            Owner.OnWait?.Invoke();
            await state
                .Replaced.Task.WaitAsync(TimeSpan.FromMilliseconds(Math.Min(left, int.MaxValue)), cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }

        return state.Target;
    }

    public async Task<IReadOnlyList<ulong>> GetLineageAsync(CancellationToken cancellationToken) =>
        await WaitAsync(cancellationToken).ConfigureAwait(false) is { } target
            ? await target.GetLineageAsync(cancellationToken).ConfigureAwait(false)
            : throw new ObjectDisposedException(null, Reason);

    public async ValueTask<bool> RenewAsync(GrantedServices lost, CancellationToken cancellationToken) =>
        _state.Target is { } target && target.Current == lost
            ? await target.RenewAsync(lost, cancellationToken).ConfigureAwait(false)
            : await WaitAsync(cancellationToken).ConfigureAwait(false) is not null;

    public Task<bool> LeavesAsync(GrantedServices unavailable, CancellationToken cancellationToken) =>
        _state switch
        {
            { Target: { } target } when target.Current == unavailable => target.LeavesAsync(unavailable, cancellationToken),
            // A call that has already waited in vain for a source does not wait again.
            { Target: null } state => Task.FromResult(!state.HasEnded && unavailable.Session != _standIn),
            _ => Task.FromResult(true),
        };

    private void Change(Func<State, State> next)
    {
        lock (_gate)
        {
            if (_state is { HasEnded: false } before)
            {
                _state = next(before);
                before.Replaced.SetResult();
            }
        }
    }

    /// <param name="Target">The attached source; null if there is none.</param>
    /// <param name="Fallback">The services to use while no source is attached.</param>
    /// <param name="Reason">Why there is none.</param>
    /// <param name="HasEnded">Whether this is the last state.</param>
    private sealed record State(ISessionSource? Target, GrantedServices Fallback, string Reason, bool HasEnded)
    {
        public TaskCompletionSource Replaced { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>Holds each call to a service until a source is attached, and then passes it on.</summary>
    private sealed class Waiting(SessionSwitch source, string service, bool isExtra) : ICapabilityServer
    {
        public async ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call)
        {
            var target = await source.WaitAsync(call.Cancellation).ConfigureAwait(false)
                ?? throw new WetwareException(FailureReason.Unavailable, source.Reason);
            var request = (isExtra ? target.FindExtra(service) : target.Current.Find(service)).NewRequest(interfaceId, methodId);
            request.Params.Set(call.Parameters);
            call.ReleaseParams();
            call.TailCall(in request);
        }
    }
}
