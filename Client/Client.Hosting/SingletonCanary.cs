using System.Reflection;
using System.Text;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Protocol.Health;

namespace Wetware.Client.Hosting;

/// <summary>
/// Runs a singleton (a hosted service that runs only where its lock is held) on the first copy (running instance of the application) of a
/// new build, before that copy is ready. Safe for concurrent use.
/// </summary>
/// <remarks>
/// Copies 1 to 3 have build A, and copy 3 holds the lock. In build B, the service throws. Left alone, B would replace copies 1 and 2, and
/// fail only when the last working copy is gone. So copy 1, which does not find B among the known builds, writes a request. Each copy of
/// another build passes the lock on while the request exists. Copy 1 gets the lock, fails, and stays unready, and the service returns to
/// build A.
/// </remarks>
/// <param name="name">The name of the lock.</param>
/// <param name="build">From <see cref="BuildOf"/>.</param>
/// <param name="keys">The key-value store, which holds the list of working builds and the request for the lock.</param>
/// <param name="health">Tells whether the service runs, has failed or waits for its lock on this copy.</param>
/// <param name="logger">The log.</param>
internal sealed partial class SingletonCanary(string name, string build, KeyClient keys, SingletonHealth health, ILogger logger)
{
    /// <summary>The maximum number of builds that are remembered as working. A forgotten build counts as new if it runs again.</summary>
    private const int BuildsMax = 16;

    /// <summary>
    /// How long a request for the lock lasts. If the copy that made the request dies, the service pauses for at most this long.
    /// </summary>
    private static readonly TimeSpan s_requestLasts = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The pause after the first request for the lock. It doubles with each further request, because each one interrupts the service of the
    /// working build.
    /// </summary>
    private static readonly TimeSpan s_requestPause = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_requestPauseMax = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The time between two checks of the known builds: the first while the copy's readiness depends on them, and the second otherwise.
    /// </summary>
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_slowInterval = TimeSpan.FromSeconds(5);

    private readonly string _buildsKey = $"declarations/singletons/{name}";
    private readonly string _requestKey = $"declarations/canaries/{name}";
    private readonly HealthCondition _starting = ApplicationConditions.Starting(name, $"singleton '{name}'");
    private TimeSpan _pause = s_requestPause;
    private long? _askedAt;

    /// <summary>Whether the copy's readiness no longer waits for the service.</summary>
    private volatile bool _isOver;

    public HealthCondition? Condition =>
        _isOver ? null
        : health.LastCrash is { } crash ? crash with { StopsRollout = true }
        : _starting;

    /// <summary>Returns an id of the build, which changes with the code of the service's assembly or of the application's.</summary>
    public static string BuildOf(Type service) =>
        $"{service.Module.ModuleVersionId:N} {Assembly.GetEntryAssembly()?.ManifestModule.ModuleVersionId:N} {service}";

    /// <summary>
    /// Runs until the service has worked on a copy of this build, access to the canary's keys is refused, or the host stops.
    /// </summary>
    public async Task RunAsync(CancellationToken stop)
    {
        for (var retry = Outages.NewRetry(); !stop.IsCancellationRequested; )
        {
            try
            {
                await TryBuildAsync(stop).ConfigureAwait(false);
                health.OnBuildWorks();
                _isOver = true;
                return;
            }
            catch (WetwareException failure) when (Outages.IsOutage(failure) || failure.Reason == FailureReason.Conflict)
            {
                await retry.DelayAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (WetwareException failure)
            {
                Unchecked(logger, name, failure.Message);
                _isOver = true;
                return;
            }
            catch (Exception failure) when (failure is ObjectDisposedException || stop.IsCancellationRequested)
            {
                return;
            }
        }
    }

    /// <summary>
    /// Called while this copy holds the lock, before the service starts. Removes the request for the lock if this build has made it.
    /// </summary>
    /// <returns>Whether another build has asked for the lock.</returns>
    public async Task<bool> MustYieldAsync(CancellationToken stop)
    {
        try
        {
            var request = await keys.GetAsync(_requestKey, stop).ConfigureAwait(false);
            if (request is null || IsOfOtherBuild(request.Value))
            {
                return request is not null;
            }

            await keys.DeleteAsync(_requestKey, request.Revision, stop).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WetwareException or ObjectDisposedException or OperationCanceledException)
        {
            // Ignore the request. The copy that made it then reports its build as unchecked.
        }

        return false;
    }

    /// <summary>
    /// Cancels this copy's run of the service when another build asks for the lock. Returns when the run is cancelled, or the request's key
    /// cannot be watched.
    /// </summary>
    public async Task WatchAsync(CancellationTokenSource run)
    {
        try
        {
            await foreach (var change in keys.WatchAsync(_requestKey, cancellationToken: run.Token).ConfigureAwait(false))
            {
                if (change.Key == _requestKey && IsOfOtherBuild(change.Value))
                {
                    Yields(logger, name);
                    await run.CancelAsync().ConfigureAwait(false);
                    return;
                }
            }
        }
        catch (Exception failure) when (failure is WetwareException or ObjectDisposedException or OperationCanceledException)
        {
            // Stop watching for requests. A copy that makes one then reports its build as unchecked.
        }
    }

    private bool IsOfOtherBuild(ReadOnlyMemory<byte> request) => !request.IsEmpty && Encoding.UTF8.GetString(request.Span) != build;

    private async Task TryBuildAsync(CancellationToken stop)
    {
        while (true)
        {
            var entry = await keys.GetAsync(_buildsKey, stop).ConfigureAwait(false);
            var builds = entry is null ? [] : Encoding.UTF8.GetString(entry.Value.Span).Split('\n');
            if (builds.Contains(build, StringComparer.Ordinal))
            {
                return;
            }

            if (health.RunsFor >= SingletonHealth.WorksAfter)
            {
                var known = Encoding.UTF8.GetBytes(string.Join('\n', builds.Prepend(build).Take(BuildsMax)));
                await keys.PutAsync(_buildsKey, known, new() { ExpectedRevision = entry?.Revision ?? 0 }, stop).ConfigureAwait(false);
                return;
            }

            // If no build is known to work, readiness need not wait: there is no build to protect, and none that would pass the lock on.
            _isOver |= entry is null;
            if (!_isOver && health.AwaitsLock && (_askedAt is not { } asked || TimeProvider.System.GetElapsedTime(asked) >= _pause))
            {
                await AskAsync(stop).ConfigureAwait(false);
            }

            await Task.Delay(_isOver ? s_slowInterval : s_interval, stop).ConfigureAwait(false);
        }
    }

    private async Task AskAsync(CancellationToken stop)
    {
        if (_askedAt is not null && health.LastCrash is null)
        {
            Unchecked(logger, name, $"its holder has kept the lock for {_pause.TotalSeconds} s");
            _isOver = true;
            return;
        }

        await keys.PutAsync(_requestKey, Encoding.UTF8.GetBytes(build), new() { TimeToLive = s_requestLasts }, stop).ConfigureAwait(false);
        _pause = _askedAt is null ? _pause : TimeSpan.FromTicks(Math.Min(2 * _pause.Ticks, s_requestPauseMax.Ticks));
        _askedAt = TimeProvider.System.GetTimestamp();
        if (!health.AwaitsLock)
        {
            // This copy has got the lock meanwhile, perhaps before the request existed. So remove the request.
            await MustYieldAsync(stop).ConfigureAwait(false);
        }
    }

    [LoggerMessage(3133, LogLevel.Information, "singleton '{Name}' stops on this instance, so that a new build can try it")]
    private static partial void Yields(ILogger logger, string name);

    [LoggerMessage(3134, LogLevel.Warning, "singleton '{Name}' is unchecked in this build, and does not hold up its rollout: {Reason}")]
    private static partial void Unchecked(ILogger logger, string name, string reason);
}
