namespace Wetware.Rpc.Flow;

/// <summary>The phases of <see cref="BbrWindow"/> in its search for the link's rate and delay.</summary>
internal enum BbrPhase
{
    /// <summary>The window doubles every round until the rate stops growing.</summary>
    Startup,

    /// <summary>The queue that startup built on the link drains.</summary>
    Drain,

    /// <summary>The steady state: from time to time, the window is a little larger, then a little smaller.</summary>
    ProbeRate,

    /// <summary>The window is small for a moment, to measure the delay of an empty link.</summary>
    ProbeDelay,
}
