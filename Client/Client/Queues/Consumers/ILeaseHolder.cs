namespace Wetware.Client;

/// <summary>The holder of a lease that a <see cref="LeaseRenewer"/> extends.</summary>
internal interface ILeaseHolder
{
    /// <summary>Called when the lease is lost. Runs under the renewer's lock, so it must not call user code.</summary>
    void OnLost();

    /// <summary>
    /// Called once if the lease is still held one visibility timeout after the consumer's loop has ended. The application has probably
    /// forgotten the lease.
    /// </summary>
    void OnOutlived();
}
