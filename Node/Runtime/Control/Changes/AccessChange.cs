using Wetware.Core;
using Wetware.Host.Sessions;

namespace Wetware.Host.Control.Changes;

/// <summary>A change of the rights of accounts, by a policy or a revocation.</summary>
/// <param name="Excluded">The accounts that are known to lose all access.</param>
/// <param name="RightsOf">
/// Returns an account's rights before and after the change. Its second argument is the certificate that is stored with the account's work,
/// such as a detached program; empty if there is none.
/// </param>
/// <param name="Remedy">
/// Advice on how to avoid the loss of rights; empty if it cannot be avoided, so that another account must take over the work.
/// </param>
internal sealed record AccessChange(
    IReadOnlyCollection<PeerId> Excluded,
    Func<PeerId, ReadOnlyMemory<byte>, (SessionGrant Before, SessionGrant After)> RightsOf,
    string Remedy = ""
);
