using System.Collections.Frozen;
using Wetware.Core;

namespace Wetware.Host.Sessions;

/// <summary>The usual policies.</summary>
public static class SessionPolicies
{
    /// <summary>Grants every service to every account. For networks that are protected in another way.</summary>
    public static ISessionPolicy AllowAll { get; } = new Fixed(SessionGrant.All);

    /// <summary>Every login is refused.</summary>
    public static ISessionPolicy Deny { get; } = new Fixed(SessionGrant.None);

    /// <summary>Grants every service to the given accounts, and none to others.</summary>
    public static ISessionPolicy AllowOnly(params IEnumerable<PeerId> accounts) => new Named(accounts.ToFrozenSet());

    private sealed class Fixed(SessionGrant grant) : ISessionPolicy
    {
        public SessionGrant Decide(PeerId account) => grant;
    }

    private sealed class Named(FrozenSet<PeerId> accounts) : ISessionPolicy
    {
        public SessionGrant Decide(PeerId account) => accounts.Contains(account) ? SessionGrant.All : SessionGrant.None;
    }
}
