using Wetware.Protocol.Health;

namespace Wetware.Client.Hosting;

/// <summary>The health condition of a hosted consumer. Safe for concurrent use.</summary>
internal sealed class ConsumerHealth(string queue, ApplicationConditions application)
{
    private volatile HealthCondition? _handler;
    private volatile HealthCondition? _consumption = ApplicationConditions.Starting(queue, $"the consumer of queue '{queue}'");
    private volatile Consumer? _consumer;
    private volatile bool _hasCreatedHandler;

    public bool HasHandlerFailed => _handler is not null;

    /// <summary>Whether the consumer runs, and holds no message.</summary>
    public bool IsIdle => _consumer is { Held: 0 };

    public HealthCondition? Read() =>
        _handler
        ?? _consumer switch
        {
            { IsStuck: true } => Failing("its handlers do not return after their timeout", stopsRollout: false),
            { HasLeased: true } => null,
            _ => _consumption,
        };

    public void Observe(Consumer consumer) => _consumer = consumer;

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
    public void OnFailed(string reason)
    {
        var hasNeverWorked = _consumer?.HasLeased != true && _consumption?.StopsRollout == true;
        _consumption = Failing(reason, hasNeverWorked);
        _consumer = null;
    }

    /// <summary>Called when the consumer has stopped processing its queue without a failure.</summary>
    public void OnDrained()
    {
        _consumption = _consumer?.HasLeased == true ? null : _consumption;
        _consumer = null;
    }

    private HealthCondition Failing(string reason, bool stopsRollout) =>
        new(ConditionKind.ConsumerFailing, new(default, queue), $"the consumer of queue '{queue}' does not work: {reason}")
        {
            StopsRollout = stopsRollout,
        };
}
