using Wetware.Core;

namespace Wetware.Testing.Simulations;

/// <summary>
/// The event queue of a simulation, with its virtual time and its only source of random numbers. Events at the same time run in the order
/// in which they were scheduled.
/// </summary>
internal sealed class Agenda(ulong seed)
{
    private readonly PriorityQueue<Action, (long Time, long Order)> _events = new();
    private long _order;

    /// <summary>All randomness of a run.</summary>
    public Prng Random = new(seed);

    /// <summary>Virtual time, in microseconds.</summary>
    public long Now { get; private set; }

    /// <summary>The number of events that have run.</summary>
    public long Events { get; private set; }

    /// <summary>A hash of all events in their order.</summary>
    public ulong Hash { get; private set; }

    public void At(long time, Action action) => _events.Enqueue(action, (Math.Max(time, Now), _order++));

    /// <summary>Schedules an event after a random delay of up to twice <c>mean</c>, in microseconds.</summary>
    public void After(long mean, Action action) => At(Now + 1 + (long)Random.Below((ulong)(2 * mean)), action);

    public void Mix(ulong value) => Hash = (Hash ^ value) * 1099511628211UL;

    /// <summary>Runs the given number of events, or until none is left.</summary>
    public void Run(long steps)
    {
        for (; steps > 0 && _events.TryDequeue(out var action, out var at); steps--)
        {
            Events++;
            Now = at.Time;
            Mix((ulong)at.Time);
            action();
        }
    }
}
