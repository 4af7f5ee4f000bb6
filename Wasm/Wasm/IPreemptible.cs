namespace Wetware.Wasm;

/// <summary>What <see cref="GuestTurns"/> needs of a store.</summary>
internal interface IPreemptible
{
    CancellationToken Stopping { get; }

    /// <summary>Tells the guest whether it has lost its time slice. Called under the lock of the scheduler.</summary>
    void SetPreempted(bool isPreempted);
}
