using System.Security.Cryptography;
using System.Text;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Sessions;

/// <summary>The reserved keys that record requests with idempotency keys. They count towards the quota of their account.</summary>
internal static class IdempotencyKeys
{
    /// <summary>
    /// The account of HTTP requests without a token. No private key belongs to this id. The clients of an open cluster, the holders of
    /// the secret and the sessions of nodes share this account's idempotency records, because
    /// their own accounts differ from process to process.
    /// </summary>
    public static PeerId Anonymous { get; } = PeerId.FromPublicKey(SHA512.HashData("anonymous HTTP client"u8));

    /// <summary>The account that has the idempotency records of an HTTP request. Each token of <c>ww auth token</c> has a new key.</summary>
    public static PeerId OwnerOf(SessionRights rights) => rights.HoldsSecret ? Anonymous : rights.Account;

    /// <summary>The prefix of an account's idempotency records.</summary>
    public static string Of(SessionRights rights) => Of(OwnerOf(rights));

    /// <inheritdoc cref="Of(SessionRights)"/>
    public static string Of(PeerId account) =>
        $"{Encoding.UTF8.GetString(QueueLimits.IdempotencyKeys)}{SessionRights.NumberOf(account):x8}/";
}
