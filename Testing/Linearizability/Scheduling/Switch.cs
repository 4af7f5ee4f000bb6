namespace Wetware.Linearizability.Scheduling;

/// <summary>
/// A choice that differs from the default, which is to continue, and else to take the thread that has waited longest. It counts the steps of
/// one activity, so it keeps its meaning when other activities are removed.
/// </summary>
/// <param name="Activity">What the thread was doing.</param>
/// <param name="Step">Its steps in that activity.</param>
/// <param name="Target">The id of the thread that ran next, or <see cref="Jump"/>.</param>
internal readonly record struct Switch(int Activity, int Step, int Target)
{
    /// <summary>Time has jumped to a distant timer.</summary>
    public const int Jump = -2;
}
