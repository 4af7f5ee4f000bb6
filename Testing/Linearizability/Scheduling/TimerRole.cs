namespace Wetware.Linearizability.Scheduling;

/// <summary>What a <see cref="VirtualTimer"/> is for. It decides whether time may jump to it while threads could run.</summary>
internal enum TimerRole
{
    /// <summary>The timer starts work. Time may always jump to it.</summary>
    Callback,

    /// <summary>A sleep or a delay. Time may jump to it, unless the test's own function uses it to wait for its threads.</summary>
    Delay,

    /// <summary>The timer ends a wait. Time may jump to it, unless it guards against a hang: it is the test's own, or very long.</summary>
    Timeout,

    /// <summary>The timer guards against a hang, as the timeout of an <see cref="HttpClient"/> does. Time never jumps to it, or past it.</summary>
    Guard,
}
