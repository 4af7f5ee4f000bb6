namespace Wetware.Client;

/// <summary>Whoever has a lease that a <see cref="LeaseRenewer"/> extends.</summary>
internal interface ILeaseHolder
{
    /// <summary>Called under the renewer's lock, so it must run no code of users.</summary>
    void OnLost();

    /// <summary>
    /// Called once if the lease is still held one visibility timeout after the consumer's loop has ended. The application has probably
    /// forgotten the lease.
    /// </summary>
    void OnOutlived();
}
