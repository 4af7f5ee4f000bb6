using System.Text;
using Microsoft.Extensions.Configuration;
using Wetware.Client;
using Wetware.Core.Threading;

namespace Wetware.Extensions;

/// <summary>
/// Provides configuration from replicated keys. It lists all its keys again after each change, so that the keys of a transaction change
/// together, and a burst of changes causes few reloads. A value with a time to live is dropped at its deadline by this host's clock,
/// because the cluster may be unreachable then, or may keep the key for a grace period.
/// </summary>
internal sealed class WetwareConfigurationProvider(KeyClient keys, WetwareConfigurationSource source) : ConfigurationProvider, IDisposable
{
    /// <summary>The longest time between two checks of the deadlines, because the system clock can be changed meanwhile.</summary>
    private static readonly TimeSpan s_lookInterval = TimeSpan.FromSeconds(1);

    private readonly AdapterTimeout _timeout = new(keys, source.Timeout, "WetwareConfigurationSource.Timeout");
    private readonly Lock _gate = new();

    /// <summary>Ends the current watch. A watch changes the values only under the lock, and only until this is cancelled.</summary>
    private CancellationTokenSource? _stop;

    // The values from the last listing of the keys, and the timer that runs while one of them has a deadline. Both are used under the lock.
    private Dictionary<string, Setting> _listed = [];
    private ITimer? _expiry;
    private DateTimeOffset? _nextDeadline;

    private TimeProvider Time => keys.Owner?.Time ?? TimeProvider.System;

    /// <summary>Starts a new watch, and waits for its first values.</summary>
    public override void Load()
    {
        var (stop, loaded) = (
            new CancellationTokenSource(),
            new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously)
        );
        var wasLoaded = Replace(stop);
        _ = Task.Run(() => WatchAsync(loaded, stop.Token), CancellationToken.None);
        Task loading = _timeout.ReadAsync(loaded.Task.WaitAsync, CancellationToken.None);
        if (source.Optional)
        {
            loading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
            return;
        }

        try
        {
            loading.GetAwaiter().GetResult();
        }
        catch when (!wasLoaded)
        {
            // Dispose here, because the configuration does not dispose a provider whose first load has failed.
            Dispose();
            throw;
        }
    }

    public void Dispose() => Replace(null);

    /// <summary>Cancels the current watch, and stores the token source of the next one. Returns whether there was a watch.</summary>
    private bool Replace(CancellationTokenSource? stop)
    {
        lock (_gate)
        {
            var former = _stop;
            _ = former?.CancelAsync();
            _stop = stop;
            if (stop is null)
            {
                _expiry?.Dispose();
                _expiry = null;
            }

            return former is not null;
        }
    }

    private async Task WatchAsync(TaskCompletionSource<bool> loaded, CancellationToken stop)
    {
        for (var retry = new Retry(TimeSpan.FromSeconds(1)) { DelayMax = TimeSpan.FromSeconds(30) }; !stop.IsCancellationRequested; )
        {
            try
            {
                await LoadUntilChangeAsync(loaded, stop).ConfigureAwait(false);
                retry.Reset();
            }
            catch (Exception failure)
            {
                if (stop.IsCancellationRequested)
                {
                    break;
                }

                if (!loaded.TrySetException(failure) || source.Optional)
                {
                    source.OnError(failure);
                }

                if (failure is ObjectDisposedException)
                {
                    break;
                }

                await retry.DelayAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        loaded.TrySetResult(true);
    }

    private async Task LoadUntilChangeAsync(TaskCompletionSource<bool> loaded, CancellationToken stop)
    {
        var (values, isListed) = (new Dictionary<string, Setting>(StringComparer.OrdinalIgnoreCase), false);
        await foreach (var change in keys.FailingInOutages.ListAndWatchAsync(source.Prefix, from: 0, stop).ConfigureAwait(false))
        {
            if (isListed)
            {
                return;
            }

            switch (change.Kind)
            {
                case KeyChangeKind.Reset:
                    values.Clear();
                    break;
                case KeyChangeKind.Listed:
                    var hasChanged = TryPublish(values, stop);
                    isListed = true;
                    loaded.TrySetResult(true);
                    if (hasChanged)
                    {
                        OnReload();
                    }

                    break;
                case KeyChangeKind.Put when change.Key.Length > source.Prefix.Length:
                    values[change.Key[source.Prefix.Length..].Replace('/', ':')] = new(
                        Encoding.UTF8.GetString(change.Value.Span),
                        change.Deadline
                    );
                    break;
            }
        }
    }

    /// <summary>Returns whether the values have changed.</summary>
    private bool TryPublish(Dictionary<string, Setting> values, CancellationToken stop)
    {
        lock (_gate)
        {
            if (stop.IsCancellationRequested)
            {
                return false;
            }

            _listed = values;
            return PublishUnexpired();
        }
    }

    private void Expire()
    {
        lock (_gate)
        {
            if (_stop is null || !(_nextDeadline <= Time.GetUtcNow()))
            {
                Schedule();
                return;
            }

            if (!PublishUnexpired())
            {
                return;
            }
        }

        OnReload();
    }

    /// <summary>Called under the lock. Returns whether the values have changed.</summary>
    private bool PublishUnexpired()
    {
        var now = Time.GetUtcNow();
        var valid = _listed.Where(one => !(one.Value.Deadline <= now)).ToList();
        var values = valid.ToDictionary(static one => one.Key, static string? (one) => one.Value.Text, StringComparer.OrdinalIgnoreCase);
        _nextDeadline = valid.Min(static one => one.Value.Deadline);
        Schedule();
        if (values.Count == Data.Count && values.All(Data.Contains))
        {
            return false;
        }

        Data = values;
        return true;
    }

    /// <summary>Sets the timer for the next deadline. Called under the lock.</summary>
    private void Schedule()
    {
        if (_stop is not null && _nextDeadline - Time.GetUtcNow() is { } left)
        {
            _expiry ??= new Guard(source.OnError).CreateTimer(Time, Expire);
            _expiry.Change(
                TimeSpan.FromTicks(Math.Clamp(left.Ticks, TimeSpan.TicksPerMillisecond, s_lookInterval.Ticks)),
                Timeout.InfiniteTimeSpan
            );
        }
    }

    private readonly record struct Setting(string Text, DateTimeOffset? Deadline);
}
