namespace Wetware.Host.Access;

/// <summary>The limits of what nodes keep and report of membership certificates.</summary>
internal static class CertificateLimits
{
    /// <summary>
    /// The maximum number of certificates that are replicated only because a peer has presented them to a node: about 1 MB. Further clients
    /// are known only to the nodes that they have used. Renewals are replicated beyond this number.
    /// </summary>
    public const int SeenMax = 4_096;

    /// <summary>
    /// The maximum number of certificates in one renewal: <c>SeenMax</c> for clients, and as many for nodes. More are refused.
    /// </summary>
    public const int RenewalsMax = 2 * SeenMax;

    /// <summary>The maximum number of peers that one health condition lists by name. The others are only counted.</summary>
    public const int NamedMax = 5;

    /// <summary>
    /// How long before its expiry a certificate is reported as a health condition: long enough to outlast an operator's holiday.
    /// </summary>
    public static readonly TimeSpan Warning = TimeSpan.FromDays(30);

    /// <summary>How long after its expiry a client's certificate is reported. Then the client counts as retired.</summary>
    public static readonly TimeSpan Retention = TimeSpan.FromDays(7);
}
