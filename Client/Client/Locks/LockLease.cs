using Wetware.Core;

namespace Wetware.Client;

/// <summary>One holder's claim to a lock. It is plain data: any client can renew or release it by its name and id.</summary>
/// <param name="Name">The name of the lock.</param>
/// <param name="Id">
/// Identifies this claim: 32 hex digits. It is no secret; the access policy decides who can renew or release the claim.
/// </param>
/// <param name="FencingToken">Greater than that of each earlier holder, and the same after a renewal. Below 2^53.</param>
/// <param name="Owner">The holder's description of itself, such as its address.</param>
/// <param name="TimeToLive">How long the claim stays valid after each renewal.</param>
/// <param name="Group">The placement group (shard) that stores the lock.</param>
public sealed record LockLease(string Name, string Id, ulong FencingToken, string Owner, TimeSpan TimeToLive, GroupId Group);
