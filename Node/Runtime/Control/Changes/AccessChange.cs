using Wetware.Core;
using Wetware.Host.Sessions;

namespace Wetware.Host.Control.Changes;

/// <summary>A change of the rights of accounts, by a policy or a revocation.</summary>
/// <param name="Excluded">The accounts that are known to lose all access.</param>
/// <param name="RightsOf">Returns the rights before and after it, for an account and the certificate that is stored with its work.</param>
/// <param name="Remedy">How to avoid the loss of rights; empty if the work must go to another account.</param>
internal sealed record AccessChange(
    IReadOnlyCollection<PeerId> Excluded,
    Func<PeerId, ReadOnlyMemory<byte>, (SessionGrant Before, SessionGrant After)> RightsOf,
    string Remedy = ""
);
