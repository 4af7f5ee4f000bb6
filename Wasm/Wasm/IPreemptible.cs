namespace Wetware.Wasm;

/// <summary>A store (a group of running instances) as the time-slice scheduler <see cref="GuestTurns"/> sees it.</summary>
internal interface IPreemptible
{
    CancellationToken Stopping { get; }

    /// <summary>Tells the guest whether it has lost its time slice. Called under the lock of the scheduler.</summary>
    void SetPreempted(bool isPreempted);
}
