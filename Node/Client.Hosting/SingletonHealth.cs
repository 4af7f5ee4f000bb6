using Wetware.Core;
using Wetware.Protocol.Health;

namespace Wetware.Client.Hosting;

/// <summary>
/// The health condition of a singleton service in this copy (running instance) of the application. Safe for concurrent use.
/// </summary>
/// <remarks>
/// A copy cannot retry a failed service while another copy holds the lock, so the failure is reported only for a limited time.
/// </remarks>
internal sealed class SingletonHealth(string name, ApplicationConditions application)
{
    /// <summary>How long a service must run to count as working.</summary>
    public static readonly TimeSpan WorksAfter = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan s_firstFailureLasts = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_repeatedFailureLasts = TimeSpan.FromMinutes(2);

    private readonly Lock _gate = new();
    private HealthCondition? _obstacle;
    private HealthCondition? _crash;
    private int _crashes;
    private long _crashedAt;
    private long? _runsSince;
    private bool _hasWorked;
    private bool _hasBuildWorked;
    private volatile bool _awaitsLock;

    public bool AwaitsLock
    {
        get => _awaitsLock;
        set => _awaitsLock = value;
    }

    /// <summary>The time since the service has started here; null unless it runs.</summary>
    public TimeSpan? RunsFor
    {
        get
        {
            lock (_gate)
            {
                return _runsSince is { } since ? TimeProvider.System.GetElapsedTime(since) : null;
            }
        }
    }

    /// <summary>The service's last failure in this copy, however old; null if the service has not failed, or has worked since.</summary>
    public HealthCondition? LastCrash => Volatile.Read(ref _crash);

    private bool Works => RunsFor >= WorksAfter;

    public HealthCondition? Read()
    {
        lock (_gate)
        {
            var lasts = _crashes > 1 ? s_repeatedFailureLasts : s_firstFailureLasts;
            var counts = (_crashes > 1 || _crash?.StopsRollout == true) && TimeProvider.System.GetElapsedTime(_crashedAt) < lasts;
            return _obstacle ?? (counts && !Works ? _crash : null);
        }
    }

    /// <summary>Records why the service cannot be created or cannot take its lock; null once that problem has ended.</summary>
    public void SetObstacle(string? reason)
    {
        lock (_gate)
        {
            _obstacle = reason is null ? null : Failing(reason, _obstacle);
        }
    }

    /// <summary>Notes that the service has worked on some copy of this build. So the build is not the cause of an exception.</summary>
    public void OnBuildWorks()
    {
        lock (_gate)
        {
            _hasBuildWorked = true;
            _crash = _crash is null ? null : _crash with { StopsRollout = false };
        }
    }

    public void OnStarted()
    {
        lock (_gate)
        {
            _obstacle = null;
            _runsSince = TimeProvider.System.GetTimestamp();
        }
    }

    /// <param name="failure">The exception that the service has thrown; null if it ended normally.</param>
    public void OnEnded(Exception? failure)
    {
        lock (_gate)
        {
            if (Works)
            {
                _hasWorked = true;
                _crash = null;
                _crashes = 0;
            }

            _runsSince = null;

            // Two failures do not count as crashes: a cluster outage, which other health conditions report, and a conflict, which is how
            // the service learns that it has lost its lock.
            if (
                failure is not null
                && !(failure is WetwareException known && (QueueProcessor.IsOutage(known) || known.Reason == FailureReason.Conflict))
            )
            {
                _crashes++;
                _crashedAt = TimeProvider.System.GetTimestamp();
                var crash = Failing(ConsumerErrors.Describe(failure), _crash);
                _crash = _hasBuildWorked ? crash with { StopsRollout = false } : crash;
            }
        }
    }

    private HealthCondition Failing(string reason, HealthCondition? before) =>
        new(ConditionKind.SingletonFailing, new(default, name), $"singleton '{name}' does not work: {reason}")
        {
            StopsRollout = before?.StopsRollout ?? (!_hasWorked && application.IsNew),
        };
}
