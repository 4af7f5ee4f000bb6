namespace Wetware.Client;

/// <summary>Whoever has a lease that a <see cref="LeaseRenewer"/> extends.</summary>
internal interface ILeaseHolder
{
    /// <summary>Called under the renewer's lock, so it must run no code of users.</summary>
    void OnLost();
}
