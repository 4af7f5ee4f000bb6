using System.Text;
using Microsoft.Extensions.Configuration;
using Wetware.Client;
using Wetware.Core.Threading;

namespace Wetware.Extensions;

/// <summary>
/// Lists the keys again after each change, so that the keys of a transaction change together, and a burst of changes causes few reloads.
/// </summary>
internal sealed class WetwareConfigurationProvider(KeyClient keys, WetwareConfigurationSource source) : ConfigurationProvider, IDisposable
{
    private readonly AdapterTimeout _timeout = new(keys, source.Timeout, "WetwareConfigurationSource.Timeout");
    private readonly Lock _gate = new();

    /// <summary>Ends the current watch. A watch changes the values only under the lock, and only until this is cancelled.</summary>
    private CancellationTokenSource? _stop;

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
            // Nobody disposes a provider whose first load has failed.
            Dispose();
            throw;
        }
    }

    public void Dispose() => Replace(null);

    /// <summary>Returns whether there was a watch.</summary>
    private bool Replace(CancellationTokenSource? stop)
    {
        lock (_gate)
        {
            var former = _stop;
            _ = former?.CancelAsync();
            _stop = stop;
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
        var (values, isListed) = (new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase), false);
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
                case KeyChangeKind.Put when change.Key.Length > source.Prefix.Length && !change.IsOverdue:
                    values[change.Key[source.Prefix.Length..].Replace('/', ':')] = Encoding.UTF8.GetString(change.Value.Span);
                    break;
            }
        }
    }

    /// <summary>Returns whether the values have changed.</summary>
    private bool TryPublish(Dictionary<string, string?> values, CancellationToken stop)
    {
        lock (_gate)
        {
            if (stop.IsCancellationRequested || (values.Count == Data.Count && values.All(Data.Contains)))
            {
                return false;
            }

            Data = values;
            return true;
        }
    }
}
