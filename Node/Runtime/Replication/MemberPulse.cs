using Wetware.Core;

namespace Wetware.Host.Replication;

/// <summary>
/// Distinguishes a frozen member from a slow request. While requests wait at the member, one small call at a time checks that it answers.
/// Safe for concurrent use.
/// </summary>
/// <param name="ask">Makes the liveness call, with a timeout.</param>
/// <param name="time">The clock of the node.</param>
// The class need not be disposable: its CancellationTokenSource has no timer or wait handle to release.
#pragma warning disable CA1001
internal sealed class MemberPulse(Func<TimeSpan, Task> ask, TimeProvider time)
#pragma warning restore CA1001
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(0.25);
    private static readonly TimeSpan s_silenceMax = TimeSpan.FromSeconds(0.5);

    /// <summary>
    /// How long a member is avoided after it has missed a liveness check. By then, the groups that it led have new leaders.
    /// </summary>
    private static readonly TimeSpan s_avoided = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private CancellationTokenSource _silence = new();
    private long _silentAt;
    private int _waiting;
    private bool _isRunning;

    /// <summary>Whether the member has missed a liveness check within the last few seconds.</summary>
    public bool IsSilent => Volatile.Read(ref _silentAt) is > 0 and var at && time.GetElapsedTime(at) < s_avoided;

    /// <summary>Called before a request. Call <see cref="Leave"/> after it.</summary>
    /// <returns>A token that is cancelled if the member misses a liveness check.</returns>
    public CancellationToken Enter()
    {
        lock (_gate)
        {
            _waiting++;
            if (!_isRunning)
            {
                _isRunning = true;
                _ = RunAsync();
            }

            return _silence.Token;
        }
    }

    public void Leave()
    {
        lock (_gate)
        {
            Invariant.Check(--_waiting >= 0);
        }
    }

    private async Task RunAsync()
    {
        System.Diagnostics.Activity.Current = null;
        while (true)
        {
            await Task.Delay(s_interval, time).ConfigureAwait(false);
            lock (_gate)
            {
                if (_waiting == 0)
                {
                    _isRunning = false;
                    return;
                }
            }

            var check = ask(s_silenceMax);
            await check.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Volatile.Write(ref _silentAt, check.IsCompletedSuccessfully ? 0 : time.GetTimestamp());
            if (!check.IsCompletedSuccessfully)
            {
                await Interlocked.Exchange(ref _silence, new()).CancelAsync().ConfigureAwait(false);
            }
        }
    }
}
