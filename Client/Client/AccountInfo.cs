using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Wire;

namespace Wetware.Client;

/// <summary>The account of a session (the identity that logged in), and what it may do on the node that serves the session.</summary>
/// <param name="Peer">The peer id of the account's key; <see cref="PeerId.None"/> if the node did not report it.</param>
/// <param name="Roles">The roles in its certificate.</param>
/// <param name="End">When its certificate expires; null without one.</param>
/// <param name="Rule">A human-readable description of the rule that determined its rights.</param>
/// <param name="Grants">The account's rights, in the syntax of the access policy, such as <c>queues.publish=orders/*</c>.</param>
public sealed record AccountInfo(PeerId Peer, IReadOnlyList<string> Roles, DateTimeOffset? End, string Rule, IReadOnlyList<string> Grants)
{
    internal static AccountInfo Read(Session.Reader wire)
    {
        var account = wire.Account;
        return new AccountInfo(
            PeerId.TryFromBytes(account.Peer.Span, out var peer) ? peer : PeerId.None,
            TextList.Read(account.Roles),
            account.End == 0 ? null : DateTimeOffset.FromUnixTimeSeconds(account.End),
            account.Rule.ToString(),
            TextList.Read(account.Grants)
        );
    }
}
