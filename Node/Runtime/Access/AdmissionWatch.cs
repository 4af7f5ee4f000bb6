using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Platform.Net;

namespace Wetware.Host.Access;

/// <summary>
/// Reads new revocations, certificates and the policy from this node's replica, in one round every second. Then it closes the connections
/// of peers that no longer belong to the cluster, or whose rights have changed, and revokes the capabilities that their sessions passed to
/// others.
/// </summary>
/// <param name="admission">Decides which peers belong to the cluster.</param>
/// <param name="book">The revocations.</param>
/// <param name="policy">Keeps the policy up to date.</param>
/// <param name="policies">The policy of the cluster.</param>
/// <param name="save">Saves all revocations on this node, so that it respects them after a restart.</param>
/// <param name="close">Closes the connections of the peers that are refused.</param>
/// <param name="own">Reads the certificate of this node.</param>
/// <param name="certificates">The replicated certificates.</param>
/// <param name="logger">Logs revocations.</param>
/// <param name="time">The clock of the node.</param>
/// <param name="pulse">The shared timer that starts each round.</param>
internal sealed class AdmissionWatch(
    ClusterAdmission admission,
    RevocationBook book,
    PolicyWatch policy,
    PolicyBook policies,
    Action<IEnumerable<ReadOnlyMemory<byte>>> save,
    Action<IAdmission> close,
    CertificateWatch own,
    ICertificateBook certificates,
    ILogger logger,
    TimeProvider time,
    Pulse pulse
)
{
    /// <summary>
    /// The maximum number of rounds with a short pause while a starting node waits for the replicated certificates: ten seconds in all.
    /// Until it has read them, it refuses peers whose certificates have expired and were renewed there.
    /// </summary>
    private const int UrgentRoundsMax = 200;

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    /// <summary>The short pause between rounds, while a starting node waits for the policy or the replicated certificates.</summary>
    private static readonly TimeSpan s_pauseAtFirst = TimeSpan.FromMilliseconds(50);

    private readonly LogThrottle _failures = new(linesAtOnce: 1, secondsEach: 60, time);
    private int _saved = admission.Authorities.Statements.Count;
    private Task _reading = Task.CompletedTask;

    /// <summary>Runs until it is canceled. Does nothing in an open cluster without a secret.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        try
        {
            for (var round = 0L; !admission.IsOpen || admission.Authorities.IsOfSecret; round++)
            {
                var awaitsCertificates = !admission.IsOpen && !certificates.IsCurrent && round < UrgentRoundsMax;
                var isUrgent = round == 0 || !admission.Rules.IsKnown || awaitsCertificates;
                await (isUrgent ? Task.Delay(s_pauseAtFirst, time, stop) : pulse.NextAsync(s_pause, stop)).ConfigureAwait(false);
                try
                {
                    await CheckAsync(stop).ConfigureAwait(false);
                }
                catch (Exception failure) when (failure is not OperationCanceledException)
                {
                    // One bad entry, or a policy that throws, must not end the watch: later revocations would have no effect.
                    if (_failures.TryTake(out _))
                    {
                        Log.CheckFailed(logger, failure.Message);
                    }
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The node is stopping.
        }
    }

    private async Task CheckAsync(CancellationToken stop)
    {
        if (admission.IsOpen)
        {
            // An open cluster has no policy and no revocations. These two steps only forget the clients that have left.
            close(admission);
            EndRights();
            return;
        }

        if (!admission.Authorities.IsOfSecret)
        {
            own.Check();
        }

        try
        {
            _reading = _reading.IsCompleted ? ReadAsync() : _reading;
            await _reading.WaitAsync(s_pause, time, stop).ConfigureAwait(false);
            Save();
        }
        catch (Exception failure) when (failure is TimeoutException or WetwareException { Reason: FailureReason.Unavailable })
        {
            // This node's Raft loop is busy or has stopped, which is reported elsewhere. Save anyway: a read that timed out in an earlier
            // round may have completed since.
            Save();
        }
        finally
        {
            // Run this even if the cluster does not answer or the disk is full, because certificates may have expired.
            close(admission);
            EndRights();
            certificates.Follow(stop);
        }
    }

    private void EndRights()
    {
        var ended = admission.RenewRights();
        if (ended.Count > 0)
        {
            // Close the connections before revoking the old rights, so that clients log in again instead of failing.
            close(new RightsChange([.. ended.Select(static one => one.Rights.Account)]));
            foreach (var (rights, reason) in ended)
            {
                rights.End(reason);
            }
        }
    }

    /// <summary>
    /// Saves the policy and new revocations in the data folder. It is separate from <see cref="ReadAsync"/>, which may still run
    /// after the node has stopped.
    /// </summary>
    private void Save()
    {
        policy.Save();

        // The authority's statements (revocations and successor keys) are never removed, so their number tells whether there are new ones.
        var known = admission.Authorities.Statements;
        Invariant.Check(known.Count >= _saved);
        if (known.Count > _saved)
        {
            save(known);
            _saved = known.Count;
        }
    }

    private async Task ReadAsync()
    {
        await book.ReadAsync(isLinear: false).ConfigureAwait(false);
        await certificates.ReadAsync().ConfigureAwait(false);
        await policy.CheckAsync(policies).ConfigureAwait(false);
    }

    /// <summary>Refuses the peers whose rights have changed, to close their connections.</summary>
    private sealed class RightsChange(HashSet<PeerId> peers) : IAdmission
    {
        public string? Refuse(in PeerId peer, ReadOnlySpan<byte> certificate, bool asNode) =>
            peers.Contains(peer) ? "its rights have changed, so it must log in again" : null;
    }
}
