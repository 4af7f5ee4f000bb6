using Wetware.Protocol.Health;

namespace Wetware.Client.Hosting;

/// <summary>The health condition of a hosted consumer. Safe for concurrent use.</summary>
internal sealed class ConsumerHealth(string queue, ApplicationConditions application)
{
    private volatile HealthCondition? _handler;
    private volatile HealthCondition? _consumption = ApplicationConditions.Starting(queue, $"the consumer of queue '{queue}'");
    private volatile HandlerPool? _pool;
    private volatile bool _hasCreatedHandler;

    public bool HasHandlerFailed => _handler is not null;

    /// <summary>Whether the consumer runs, and holds no message.</summary>
    public bool IsIdle => _pool is { Held: 0 };

    public HealthCondition? Read() =>
        _handler
        ?? _pool switch
        {
            { IsStuck: true } => Failing("its handlers do not return after their timeout", stopsRollout: false),
            { HasLeased: true } => null,
            _ => _consumption,
        };

    public void Observe(HandlerPool pool) => _pool = pool;

    public void OnHandlerCreated()
    {
        // Write only once: all handlers read this field, and each write would invalidate their cache line.
        if (!_hasCreatedHandler)
        {
            _hasCreatedHandler = true;
        }
    }

    public void OnHandlerFailed(Exception failure) =>
        _handler = Failing(
            $"its handler cannot be created: {ConsumerErrors.Describe(failure)}",
            _handler?.StopsRollout ?? (!_hasCreatedHandler && application.IsNew)
        );

    public void OnHandlerRecovered() => _handler = null;

    /// <param name="reason">Why the consumer cannot consume.</param>
    /// <param name="isAwaited">Whether the consumer is configured to wait for its queue, and has not found the queue yet.</param>
    public void OnFailed(string reason, bool isAwaited)
    {
        var hasNeverWorked = _pool?.HasLeased != true && _consumption?.StopsRollout == true;
        _consumption = isAwaited
            ? Failing(reason, stopsRollout: false) with
            {
                Severity = ConditionSeverity.Warning,
            }
            : Failing(reason, hasNeverWorked);
        _pool = null;
    }

    /// <summary>Called when the consumer has stopped processing its queue without a failure.</summary>
    public void OnDrained()
    {
        _consumption = _pool?.HasLeased == true ? null : _consumption;
        _pool = null;
    }

    private HealthCondition Failing(string reason, bool stopsRollout) =>
        new(ConditionKind.ConsumerFailing, new(default, queue), $"the consumer of queue '{queue}' does not work: {reason}")
        {
            StopsRollout = stopsRollout,
        };
}
