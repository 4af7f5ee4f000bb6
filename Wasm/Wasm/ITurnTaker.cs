namespace Wetware.Wasm;

/// <summary>What <see cref="GuestTurns"/> needs of a store.</summary>
internal interface ITurnTaker
{
    CancellationToken Stopping { get; }

    /// <summary>Tells the guest whether it has lost its turn. Called under the lock of the turns.</summary>
    void SetPreempted(bool isPreempted);
}
