using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Threading;
using Wetware.Host.Access;
using Wetware.Host.Platform.Net;
using Wetware.Host.Services.Queues;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Control.Certificates;

/// <summary>
/// Replicates certificates: the renewed ones that an operator sends, and those that clients have presented. Each is signed, and is stored
/// under an internal key of the key-value store that is named after its peer. Safe for concurrent use.
/// </summary>
/// <remarks>
/// A certificate is needed after the connection that presented it has ended. A client starts a detached program (one that runs on without a
/// connection) in January, and shows its renewed certificate to node A in November. In the next February, the program moves to node B, with
/// the certificate of January, which has expired. B admits the program's owner because the certificate of November is replicated. Tokens,
/// delegated capabilities, and nodes that were down are covered in the same way.
/// </remarks>
/// <param name="admission">Receives the stored certificates, and has the presented ones.</param>
/// <param name="census">Decides which of the presented ones are stored.</param>
/// <param name="own">Receives the renewals of this node.</param>
/// <param name="revocations">Reads the statements that name the successor keys of the authority.</param>
/// <param name="keys">The internal keys that store the certificates, read from this node's replica.</param>
/// <param name="status">Returns the state of that replica.</param>
/// <param name="ns">The cluster's name.</param>
/// <param name="time">The clock of the node.</param>
/// <param name="logger">Logs failures to store certificates.</param>
internal sealed class CertificateBook(
    ClusterAdmission admission,
    CertificateCensus census,
    CertificateWatch own,
    RevocationBook revocations,
    ReservedKeys keys,
    Func<Protocol.GroupStatus> status,
    string ns,
    TimeProvider time,
    ILogger logger
) : ICertificateBook
{
    /// <summary>The namespace of the internal keys in which the certificates are stored.</summary>
    public const string Service = "certificates";

    private const string Peers = "peer/";

    /// <summary>Every change also writes this key, so a node detects changes by reading this key alone.</summary>
    private const string Version = "version";

    private static readonly TimeSpan s_storeTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly LogThrottle _failures = new(linesAtOnce: 1, secondsEach: 3_600, time);

    /// <summary>The renewals that this node has received, and has not yet seen in the replicated state.</summary>
    private readonly ConcurrentDictionary<PeerId, MembershipCertificate> _renewals = new();
    private volatile Content _stored = new(0, []);
    private Task _storing = Task.CompletedTask;

    public bool IsCurrent { get; private set; }

    public async Task ReadAsync()
    {
        var isReady = status().IsReady;
        var known = _stored;
        var revision = (await keys.GetAsync(Version).ConfigureAwait(false))?.Revision ?? 0;
        if (revision != known.Revision)
        {
            var entries = await keys.ListAsync(Peers).ConfigureAwait(false);
            var all = entries.Select(entry => Open(entry, known)).OfType<MembershipCertificate>();
            _stored = new(revision, all.ToDictionary(static one => one.Peer));
        }

        // Offer the certificates again even if none has changed: this node may have learned of their issuer since.
        foreach (var certificate in _stored.Certificates.Values)
        {
            admission.Learn(certificate);
        }

        IsCurrent |= isReady;
    }

    public void Follow(CancellationToken stop)
    {
        if (_stored.Certificates.TryGetValue(own.Peer, out var renewal) && IsFor(renewal))
        {
            own.Install(renewal, admission.Outranks);
        }

        _ = StoreAsync(stop);
    }

    /// <summary>Starts using renewed certificates on this node at once, and stores them if the cluster has a leader.</summary>
    /// <returns>Whether each of them, or a better one, is stored.</returns>
    /// <exception cref="WetwareException">
    /// A certificate was not issued by the newest key of the authority. Then none of them is used.
    /// </exception>
    public async Task<bool> RenewAsync(IEnumerable<ReadOnlyMemory<byte>> signed, CancellationToken cancellationToken)
    {
        MembershipCertificate[] renewals = [.. signed.Select(bytes => Check(bytes.Span))];
        foreach (var renewal in renewals)
        {
            admission.Learn(renewal);
            _renewals.AddOrUpdate(renewal.Peer, renewal, (_, known) => admission.Outranks(renewal, known) ? renewal : known);
            if (IsFor(renewal))
            {
                own.Install(renewal, admission.Outranks);
            }
        }

        await StoreAsync(cancellationToken).ConfigureAwait(false);
        return Array.TrueForAll(renewals, renewal => !IsNews(renewal, _stored));
    }

    private bool IsFor(MembershipCertificate renewal) =>
        renewal.Peer == own.Peer
        && admission.Authorities.IndexOf(renewal.Issuer) >= 0
        && renewal.Roles.Contains(MembershipCertificate.NodeRole);

    private MembershipCertificate Check(ReadOnlySpan<byte> bytes)
    {
        var authorities = admission.Authorities;
        var refusal = MembershipCertificate.TryRead(bytes, ns, out var certificate) switch
        {
            _ when authorities.IsNone => "this cluster has no authority",
            false => $"a certificate is damaged, or not for namespace '{ns}'",
            _ when authorities.IndexOf(certificate!.Issuer) < 0 => "a certificate is not signed by this cluster's authority",
            _ when certificate.Issuer != authorities.Newest =>
                $"key {certificate.Issuer} was replaced; sign with its successor {authorities.Newest}",
            _ when authorities.IsRevoked(certificate.Peer) => $"peer {certificate.Peer} is revoked, so no certificate lets it in",
            _ when census.IsMember(certificate.Peer) && !certificate.Roles.Contains(MembershipCertificate.NodeRole) =>
                $"peer {certificate.Peer} is a member, so its certificate needs the role '{MembershipCertificate.NodeRole}'",
            _ when certificate.End < time.GetUtcNow() => $"a certificate has expired at {certificate.End:u}; check the clocks",
            _ => null,
        };
        return refusal is null ? certificate! : throw new WetwareException(FailureReason.Denied, refusal);
    }

    /// <summary>
    /// Parses a stored certificate. One that is already known with the same bytes is reused, so that its signature is verified only once.
    /// </summary>
    private MembershipCertificate? Open(KeyEntry entry, Content known) =>
        !PeerId.TryParse(entry.Key.AsSpan(Peers.Length), out var peer) ? null
        : known.Certificates.TryGetValue(peer, out var same) && same.Bytes.Span.SequenceEqual(entry.Value.Span) ? same
        : MembershipCertificate.TryRead(entry.Value.Span, ns, out var certificate) && certificate.Peer == peer ? certificate
        : null;

    /// <summary>
    /// Starts an attempt to store the pending certificates, unless one is running. The task never fails: after an error, the next periodic
    /// call of <c>Follow</c> tries again.
    /// </summary>
    private Task StoreAsync(CancellationToken stop)
    {
        lock (_gate)
        {
            if (_storing.IsCompleted && status().IsReady && FindChanges(_stored).Any())
            {
                _storing = Task.Run(() => TryStoreAsync(stop), CancellationToken.None);
            }

            return _storing;
        }
    }

    private async Task TryStoreAsync(CancellationToken stop)
    {
        using var limit = stop.WithTimeout(s_storeTimeout, time);
        try
        {
            var isDone = false;
            while (!isDone)
            {
                await ReadAsync().ConfigureAwait(false);
                var stored = _stored;

                // Read the authority's successions first. A certificate from an unknown successor would rank last, and be replaced
                // by an older one.
                await revocations.ReadAsync(isLinear: false).ConfigureAwait(false);
                QueueOperation[] changes = [.. FindChanges(stored).Take(QueueLimits.OperationsMax - 2)];
                var version = keys.Key(Version);
                QueueOperation[] all = [QueueOperation.Expect(version, stored.Revision), QueueOperation.Put(version, default), .. changes];

                // Stop after a conflict with another node's write: this replica needs a moment to get that write. The next call of Follow
                // tries again.
                isDone = changes.Length == 0 || !await keys.CommitAsync(all, limit.Token).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException or ObjectDisposedException)
        {
            if (!stop.IsCancellationRequested && _failures.TryTake(out _))
            {
                Access.Log.CertificatesNotStored(logger, failure.Message);
            }
        }
    }

    private IEnumerable<QueueOperation> FindChanges(Content stored)
    {
        var now = time.GetUtcNow();
        foreach (var (peer, renewal) in _renewals)
        {
            if (IsNews(renewal, stored) && renewal.End > now)
            {
                yield return Put(renewal);
            }
            else
            {
                _renewals.TryRemove(KeyValuePair.Create(peer, renewal));
            }
        }

        var room = CertificateLimits.SeenMax - stored.Certificates.Count;
        foreach (var seen in admission.Certificates.Where(one => one.End > now && !_renewals.ContainsKey(one.Peer) && IsNews(one, stored)))
        {
            // Nodes present their certificates to each other directly. So a node's certificate is stored only to replace a stored one, or
            // if this node runs work on that node's behalf.
            if (stored.Certificates.ContainsKey(seen.Peer) || (census.HasAccount(seen) && room-- > 0))
            {
                yield return Put(seen);
            }
        }

        // Only the leader deletes expired certificates, so that a follower with a wrong clock cannot delete valid ones.
        foreach (var ended in status().IsLeader ? stored.Certificates.Values.Where(one => HasEnded(one, now)) : [])
        {
            if (!_renewals.ContainsKey(ended.Peer) && !(admission.CertificateOf(ended.Peer) is { } best && !HasEnded(best, now)))
            {
                yield return QueueOperation.Delete(keys.Key(Peers + ended.Peer));
            }
        }
    }

    /// <summary>
    /// Whether a certificate should be stored: its peer needs it for admission, and it outranks the stored one, if there is one.
    /// </summary>
    private bool IsNews(MembershipCertificate certificate, Content stored) =>
        admission.Counts(certificate) && admission.Outranks(certificate, stored.Certificates.GetValueOrDefault(certificate.Peer));

    private bool HasEnded(MembershipCertificate certificate, DateTimeOffset now) =>
        admission.Authorities.IsRevoked(certificate.Peer)
        || admission.Authorities.IsRevoked(certificate.Issuer)
        || now - certificate.End > CertificateLimits.Retention;

    private QueueOperation Put(MembershipCertificate certificate) =>
        QueueOperation.Put(keys.Key(Peers + certificate.Peer), certificate.Bytes);

    /// <summary>
    /// The certificates in the replica, and the revision that the key <see cref="Version"/> had just before they were read.
    /// </summary>
    private sealed record Content(ulong Revision, Dictionary<PeerId, MembershipCertificate> Certificates);
}
