using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Hooks (replacements for methods of the base library) that cancel tokens in virtual time. Disposing of a registration waits for its
/// callback if that runs on another thread, so they also move that wait into the scheduler.
/// </summary>
internal static class CancellationHooks
{
    [Replaces(typeof(CancellationTokenSource))]
    public static CancellationTokenSource NewCancellationTokenSource(WaitLimit limit)
    {
        var source = limit.Time == TimeSpan.Zero ? new CancellationTokenSource(0) : new();
        if (limit.Time > TimeSpan.Zero)
        {
            CancelAfter(source, limit);
        }

        return source;
    }

    [Replaces(typeof(CancellationTokenSource))]
    public static CancellationTokenSource NewCancellationTokenSource(TimeSpan delay, TimeProvider time) =>
        time == ClockHooks.System() ? NewCancellationTokenSource(WaitLimit.Of(delay)) : new OwnClock(delay, time);

    [Replaces(typeof(CancellationTokenSource))]
    public static CancellationTokenSource CreateLinkedTokenSource(CancellationToken token) => new Linked([token]);

    [Replaces(typeof(CancellationTokenSource))]
    public static CancellationTokenSource CreateLinkedTokenSource(CancellationToken first, CancellationToken second) =>
        new Linked([first, second]);

    [Replaces(typeof(CancellationTokenSource))]
    public static CancellationTokenSource CreateLinkedTokenSource(CancellationToken[] tokens) => new Linked(tokens);

    [Replaces(typeof(CancellationTokenSource))]
    public static CancellationTokenSource CreateLinkedTokenSource(ReadOnlySpan<CancellationToken> tokens) => new Linked([.. tokens]);

    [Replaces]
    public static void CancelAfter(CancellationTokenSource source, WaitLimit limit)
    {
        if (ControlledThread.Current is not { } thread || source is OwnClock)
        {
            source.CancelAfter(limit.Time);
            return;
        }

        // Reading the token throws if the source is disposed.
        _ = source.Token;
        Disarm(source);
        thread.Scheduler.Attached[source] = ClockHooks.Timeouts.CreateTimer(
            _ => Expire(source),
            null,
            limit.Time,
            Timeout.InfiniteTimeSpan
        );
    }

    [Replaces]
    public static bool TryReset(CancellationTokenSource source)
    {
        Disarm(source);
        return source.TryReset();
    }

    [Replaces]
    public static void Dispose(ref CancellationTokenRegistration registration) =>
        TaskHooks.Ended(registration.DisposeAsync().AsTask()).Wait(CancellationToken.None);

    [Replaces]
    public static void Dispose(IDisposable disposable)
    {
        if (disposable is CancellationTokenRegistration registration)
        {
            Dispose(ref registration);
        }
        else
        {
            Disarm(disposable);
            disposable.Dispose();
        }
    }

    private static void Disarm(object owner) => (ThreadHooks.Attached(owner) as VirtualTimer)?.Dispose();

    /// <returns>False if the source is disposed, which stops its timer.</returns>
    public static bool Expire(CancellationTokenSource source)
    {
        try
        {
            source.Cancel();
            return true;
        }
        catch (ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>Marks a token source that uses the user's own <c>TimeProvider</c>, so that the hooks leave its timer alone.</summary>
    private sealed class OwnClock(TimeSpan delay, TimeProvider time) : CancellationTokenSource(delay, time);

    private sealed class Linked : CancellationTokenSource
    {
        private readonly CancellationTokenRegistration[] _links;

        public Linked(CancellationToken[] tokens) =>
            _links = Array.ConvertAll(tokens, token => token.UnsafeRegister(_ => Expire(this), null));

        protected override void Dispose(bool disposing)
        {
            Array.ForEach(_links, static link => CancellationHooks.Dispose(ref link));
            base.Dispose(disposing);
        }
    }
}
