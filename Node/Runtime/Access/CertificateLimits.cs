namespace Wetware.Host.Access;

/// <summary>The limits of what nodes keep and report of membership certificates.</summary>
internal static class CertificateLimits
{
    /// <summary>
    /// The most certificates that are replicated because a node has seen them, about 1 MB. Further clients are known only to the nodes that
    /// they have used. Renewals are replicated beyond this number.
    /// </summary>
    public const int SeenMax = 4_096;

    /// <summary>The most certificates in one renewal: all that can be seen, and as many nodes. More are refused.</summary>
    public const int RenewalsMax = 2 * SeenMax;

    /// <summary>The most peers that one condition names. It counts the others.</summary>
    public const int NamedMax = 5;

    /// <summary>How long before its expiry a certificate is a condition: enough for an operator who is on holiday.</summary>
    public static readonly TimeSpan Warning = TimeSpan.FromDays(30);

    /// <summary>How long after its expiry a client's certificate is reported. Then the client counts as retired.</summary>
    public static readonly TimeSpan Retention = TimeSpan.FromDays(7);
}
