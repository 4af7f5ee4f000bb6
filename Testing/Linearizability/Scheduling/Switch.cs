namespace Wetware.Linearizability.Scheduling;

/// <summary>
/// A scheduling decision that differs from the default. The default is to continue the running thread, or else to run the thread that has
/// waited longest. A switch is located by counting the steps within one activity, such as one call of the test, so it stays valid when
/// other activities are removed.
/// </summary>
/// <param name="Activity">The id of the activity of the thread that was running.</param>
/// <param name="Step">The number of steps that this thread had taken in that activity.</param>
/// <param name="Target">The id of the thread that ran next, or <see cref="Jump"/> for a jump of time.</param>
internal readonly record struct Switch(int Activity, int Step, int Target)
{
    /// <summary>The value of <c>Target</c> which means that virtual time has jumped to a distant timer.</summary>
    public const int Jump = -2;

    /// <summary>If above zero, no other thread runs. This much time passes before the thread's next call instead.</summary>
    public TimeSpan Idle { get; init; }

    /// <summary>Whether another thread was in the middle of a call during that time.</summary>
    public bool StallsCall { get; init; }
}
