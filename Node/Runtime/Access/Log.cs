using Microsoft.Extensions.Logging;

namespace Wetware.Host.Access;

/// <summary>The log messages about the admission of peers. Event ids are unique across all parts of a node.</summary>
internal static partial class Log
{
    [LoggerMessage(
        90,
        LogLevel.Warning,
        "this cluster is open: every peer that can reach {Address} can become a member, read everything and run programs; "
            + "a secret without --open closes it (options SecretFile, Open)"
    )]
    public static partial void Open(ILogger logger, string address);

    [LoggerMessage(9121, LogLevel.Warning, "peer {Peer} at {Remote} lacks the secret, so it will be refused once this node is closed")]
    public static partial void SecretLacking(ILogger logger, string peer, string remote);

    [LoggerMessage(9122, LogLevel.Information, "this user has no writable home, so the secret is in {File}; give clients that file")]
    public static partial void SecretInFolder(ILogger logger, string file);

    [LoggerMessage(91, LogLevel.Information, "the key of peer {Peer} is revoked")]
    public static partial void Revoked(ILogger logger, string peer);

    [LoggerMessage(
        214,
        LogLevel.Error,
        "the key of this node is revoked, so no other node accepts it; start a node with another key and an empty data folder instead"
    )]
    public static partial void OwnKeyRevoked(ILogger logger);

    [LoggerMessage(92, LogLevel.Error, "revocations could not be checked, and are tried again: {Reason}")]
    public static partial void CheckFailed(ILogger logger, string reason);

    [LoggerMessage(93, LogLevel.Information, "the policy is now {Source}, with {Sections} sections")]
    public static partial void PolicyChanged(ILogger logger, string source, int sections);

    [LoggerMessage(94, LogLevel.Error, "the new policy is invalid, so the last one still applies: {Reason}")]
    public static partial void PolicyInvalid(ILogger logger, string reason);

    [LoggerMessage(95, LogLevel.Information, "the authority has another key: {Peer} can sign certificates too")]
    public static partial void Succeeded(ILogger logger, string peer);

    [LoggerMessage(96, LogLevel.Information, "this node has a new certificate, valid until {End:u}")]
    public static partial void Renewed(ILogger logger, DateTimeOffset end);

    [LoggerMessage(97, LogLevel.Error, "the new certificate in {File} is not used: {Reason}")]
    public static partial void NotRenewed(ILogger logger, string file, string reason);

    [LoggerMessage(98, LogLevel.Warning, "the certificate of this node ends at {End:u}; 'ww auth renew' renews it without a restart")]
    public static partial void EndsSoon(ILogger logger, DateTimeOffset end);

    [LoggerMessage(
        6585,
        LogLevel.Warning,
        "the new certificate is in use, but not saved in {File}; after a start, the node takes it from the cluster again: {Reason}"
    )]
    public static partial void RenewalNotSaved(ILogger logger, string file, string reason);

    [LoggerMessage(6581, LogLevel.Warning, "certificates are not replicated yet, which is tried again: {Reason}")]
    public static partial void CertificatesNotStored(ILogger logger, string reason);

    [LoggerMessage(1803, LogLevel.Warning, "the certificate in {File} is not for namespace '{Namespace}'; see 'ww auth issue --namespace'")]
    public static partial void OtherNamespace(ILogger logger, string file, string @namespace);

    [LoggerMessage(
        1804,
        LogLevel.Warning,
        "this node lacks a certificate, so the authority's nodes and clients refuse it; run 'ww auth issue --role node' for its key {File}"
    )]
    public static partial void NoCertificate(ILogger logger, string file);

    [LoggerMessage(2840, LogLevel.Warning, "this node no longer has {Option}, as its options confirm")]
    public static partial void SecurityDropped(ILogger logger, string option);

    [LoggerMessage(
        2841,
        LogLevel.Warning,
        "the security options are not recorded in {Place}, so a start without them may succeed: {Reason}"
    )]
    public static partial void SecurityNotSaved(ILogger logger, string place, string reason);
}
