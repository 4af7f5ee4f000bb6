namespace Wetware.Client;

/// <summary>Whoever has a lease that a <see cref="LeaseRenewer"/> extends.</summary>
internal interface ILeaseHolder
{
    /// <summary>Called under the renewer's lock, so it must run no code of users.</summary>
    void OnLost();

    /// <summary>Called once if the lease is still held a visibility timeout after its loop has ended. It may be forgotten.</summary>
    void OnOutlived();
}
