using Wetware.Core;
using Wetware.Protocol.Health;

namespace Wetware.Client.Hosting;

/// <summary>
/// The health condition of a singleton service in this copy (running instance) of the application. Safe for concurrent use.
/// </summary>
/// <remarks>
/// A copy cannot retry a failed service while another copy holds the lock, so the failure is reported only for a limited time.
/// Example, in a copy that has just started with a build that has not worked anywhere:
/// 1. The service throws at second 2. The crash stops the rollout, and is reported until second 12.
/// 2. It starts again and throws at second 20. A repeated crash is reported for two minutes, until second 140.
/// 3. It starts again at second 25 and keeps running. From second 55 on it counts as working, and the report ends early.
/// 4. It throws at second 600. The earlier crashes are forgotten, so this is a first crash. It is not reported, because a single crash of a
///    service that has worked says nothing against the build. A second one would be reported, but would not stop a rollout.
/// </remarks>
internal sealed class SingletonHealth(string name, ApplicationConditions application)
{
    /// <summary>How long a service must run to count as working.</summary>
    public static readonly TimeSpan WorksAfter = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan s_firstFailureLasts = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_repeatedFailureLasts = TimeSpan.FromMinutes(2);

    private readonly Lock _gate = new();
    private Phase _phase;

    // When the phase Running began. It has no meaning in the other phases.
    private long _startedAt;

    // Invariant: it never falls.
    private Proof _proof;

    // Why the service cannot be created or cannot take its lock; null if nothing is in its way. It is reported instead of a crash.
    private HealthCondition? _obstacle;

    // The last crash, its time, and the number of crashes since the service last worked here.
    // Invariant: the crash is null exactly when the number is zero.
    private HealthCondition? _crash;
    private long _crashedAt;
    private int _crashes;

    /// <summary>What this copy does about the service.</summary>
    private enum Phase : byte
    {
        /// <summary>It neither waits for the lock nor runs the service, as in the pause after a failure.</summary>
        Idle,

        /// <summary>It has asked for the lock, which another copy may hold.</summary>
        AwaitingLock,

        /// <summary>It runs the service.</summary>
        Running,
    }

    /// <summary>Where the service is known to have worked. Each value includes the one before it.</summary>
    private enum Proof : byte
    {
        /// <summary>Nowhere. A crash or an obstacle that begins while the application is new stops a rollout.</summary>
        None,

        /// <summary>On some copy of this build. A crash does not stop a rollout, but an obstacle still can.</summary>
        Build,

        /// <summary>In a run on this copy that has ended. No later crash or obstacle stops a rollout.</summary>
        ThisCopy,
    }

    public bool AwaitsLock
    {
        get
        {
            lock (_gate)
            {
                return _phase == Phase.AwaitingLock;
            }
        }
    }

    /// <summary>The time since the service has started here; null unless it runs.</summary>
    public TimeSpan? RunsFor
    {
        get
        {
            lock (_gate)
            {
                return _phase == Phase.Running ? TimeProvider.System.GetElapsedTime(_startedAt) : null;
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
            Invariant.Check((_crash is null) == (_crashes == 0));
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
            _proof = _proof == Proof.None ? Proof.Build : _proof;
            _crash = _crash is null ? null : _crash with { StopsRollout = false };
        }
    }

    public void OnLockRequested()
    {
        lock (_gate)
        {
            _phase = Phase.AwaitingLock;
        }
    }

    /// <summary>Notes that the wait for the lock is over, with or without the lock.</summary>
    public void OnLockRequestEnded()
    {
        lock (_gate)
        {
            _phase = Phase.Idle;
        }
    }

    public void OnStarted()
    {
        lock (_gate)
        {
            _obstacle = null;
            _phase = Phase.Running;
            _startedAt = TimeProvider.System.GetTimestamp();
        }
    }

    /// <param name="failure">The exception that the service has thrown; null if it ended normally.</param>
    public void OnEnded(Exception? failure)
    {
        lock (_gate)
        {
            if (Works)
            {
                _proof = Proof.ThisCopy;
                _crash = null;
                _crashes = 0;
            }

            _phase = Phase.Idle;

            // Two failures do not count as crashes: a cluster outage, which other health conditions report, and a conflict, which is how
            // the service learns that it has lost its lock.
            if (
                failure is not null
                && !(failure is WetwareException known && (Outages.IsOutage(known) || known.Reason == FailureReason.Conflict))
            )
            {
                _crashes++;
                _crashedAt = TimeProvider.System.GetTimestamp();
                var crash = Failing(ConsumerErrors.Describe(failure), _crash);
                _crash = _proof == Proof.None ? crash : crash with { StopsRollout = false };
            }
        }
    }

    private HealthCondition Failing(string reason, HealthCondition? before) =>
        new(ConditionKind.SingletonFailing, new(default, name), $"singleton '{name}' does not work: {reason}")
        {
            StopsRollout = before?.StopsRollout ?? (_proof != Proof.ThisCopy && application.IsNew),
        };
}
