using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Threading;
using Wetware.Host.Access;
using Wetware.Host.Membership;
using Wetware.Host.Replication;
using Wetware.Host.Services.Blobs;

namespace Wetware.Host.Control.Changes;

/// <summary>Reads the <see cref="Holdings"/> of this node and of others. Safe for concurrent use.</summary>
internal sealed class HoldingsReader(IHosts hosts, BlobService blobs, ClusterAdmission admission, PeerKey key, TimeProvider time)
{
    public Holdings ReadOwn() =>
        new(
            blobs.FindBlocks() is { Exists: true } blocks ? blocks.Roots : [],
            [key.Certificate, .. admission.Certificates.Take(Holdings.CertificatesMax).Select(static shown => shown.Bytes)]
        );

    /// <summary>Asks a node for its holdings. Returns null if the node does not answer, or runs a release that lacks this RPC.</summary>
    public async Task<Holdings?> AskAsync(PeerId node, CancellationToken stop)
    {
        if (node == hosts.Self)
        {
            return ReadOwn();
        }

        using var limit = stop.WithTimeout(GroupPeers.Patience, time);
        try
        {
            var remote = await hosts.ConnectAsync(node).WaitAsync(limit.Token).ConfigureAwait(false);
            using var answer = remote.Session.Wire.Members.Holdings(limit.Token);
            return Holdings.Read(await answer.ConfigureAwait(false));
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            stop.ThrowIfCancellationRequested();
            return null;
        }
    }
}
