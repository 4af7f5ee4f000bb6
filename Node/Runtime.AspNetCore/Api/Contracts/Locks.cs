using System.ComponentModel;
using Wetware.Client;

namespace Wetware.AspNetCore.Api.Contracts;

/// <summary>One holder's claim to a lock.</summary>
internal sealed record LockHolder(
    string Name,
    [property: Description("Renews or releases the lock, at any node.")] string Id,
    [property: Description("Greater than that of each earlier holder.")] ulong FencingToken,
    string Owner,
    double TtlSeconds
)
{
    public static LockHolder Of(LockLease lease) =>
        new(lease.Name, lease.Id, lease.FencingToken, lease.Owner, lease.TimeToLive.TotalSeconds);
}

internal sealed record LockHolders(IReadOnlyList<LockHolder> Holders);
