namespace Wetware.Core.Threading;

/// <summary>
/// A cancellation callback whose exceptions go to a Guard instead of ending the process, for hot paths. It is created once, and registered
/// without allocating.
/// </summary>
/// <typeparam name="T">The state of one registration.</typeparam>
internal sealed class GuardedCancellation<T>
    where T : class
{
    private readonly Action<object?, CancellationToken> _callback;

    public GuardedCancellation(Guard guard, Action<T> callback) => _callback = (state, _) => guard.Run(callback, (T)state!);

    public GuardedCancellation(Guard guard, Action<T, CancellationToken> callback) =>
        _callback = (state, token) => guard.Run(static call => call.callback(call.State, call.token), (callback, State: (T)state!, token));

    /// <inheritdoc cref="Guard.Register"/>
    public CancellationTokenRegistration Register(T state, CancellationToken token) => token.UnsafeRegister(_callback, state);
}
