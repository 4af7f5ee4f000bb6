namespace Wetware.Client;

/// <summary>
/// Provides the nodes of a session as long as they belong to one incarnation of the cluster; a restore or recovery starts a new
/// incarnation. Safe for concurrent use.
/// </summary>
internal sealed class PinnedSession(ISessionSource source) : ISessionSource
{
    /// <summary>The incarnation that was current when this object was made.</summary>
    public Incarnation Incarnation { get; } = source.Current.Incarnation;

    /// <summary>Whether the session has changed to another incarnation. Once true, it stays true.</summary>
    public bool HasEnded => source.Current.Incarnation != Incarnation;

    /// <exception cref="IncarnationException">The incarnation has ended.</exception>
    public GrantedServices Current =>
        source.Current is var services && services.Incarnation == Incarnation ? services : throw Refuse(services.Incarnation);

    public TimeSpan OutageMax => source.OutageMax;

    public SessionOwner? Owner => source.Owner;

    /// <summary>
    /// Checks that the queue ids, offsets and lease tokens of this incarnation are valid in another session, which may be that of another
    /// client.
    /// </summary>
    /// <exception cref="IncarnationException">They are not valid there.</exception>
    public void RequireValidIn(PinnedSession other)
    {
        if (Current.Incarnation.Id is not 0 and var own && other.Incarnation.Id is not 0 and var id && own != id)
        {
            throw Refuse(other.Incarnation);
        }
    }

    public ValueTask<bool> RenewAsync(GrantedServices lost, CancellationToken cancellationToken) =>
        source.RenewAsync(lost, cancellationToken);

    public Task<bool> LeavesAsync(GrantedServices unavailable, CancellationToken cancellationToken) =>
        source.LeavesAsync(unavailable, cancellationToken);

    private IncarnationException Refuse(Incarnation current) =>
        new(Incarnation.Id, current.Id, "leases, readers, offsets and unanswered requests from before do not carry over");
}
