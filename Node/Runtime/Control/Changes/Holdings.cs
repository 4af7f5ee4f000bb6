using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Control.Changes;

/// <summary>The blobs and certificates that one node has outside the replicated state.</summary>
/// <param name="Blobs">The pinned blobs that it holds.</param>
/// <param name="Certificates">Its own certificate, and those that peers have shown to it.</param>
internal sealed record Holdings(IReadOnlyCollection<Cid> Blobs, IReadOnlyList<ReadOnlyMemory<byte>> Certificates)
{
    /// <summary>
    /// The maximum number of peers' certificates that a node reports, a few megabytes in all. Further ones are left out. The assessment of
    /// a change shows far fewer clients anyway.
    /// </summary>
    public const int CertificatesMax = 4_096;

    public static Holdings Read(MemberAdmin.HoldingsResults.Reader wire)
    {
        var blobs = new HashSet<Cid>();
        foreach (var root in wire.Blobs)
        {
            blobs.Add(Cid.TryFromBytes(root.Span, out var cid) ? cid : throw new WetwareException("the id of a blob is invalid"));
        }

        var certificates = new List<ReadOnlyMemory<byte>>();
        foreach (var certificate in wire.Certificates)
        {
            certificates.Add(certificate.ToArray());
        }

        return new(blobs, certificates);
    }

    public void Write(MemberAdmin.HoldingsResults.Builder wire)
    {
        var blobs = wire.InitBlobs(Blobs.Count);
        foreach (var (i, root) in Blobs.Index())
        {
            blobs.SetData(i, root.Span);
        }

        var certificates = wire.InitCertificates(Certificates.Count);
        foreach (var (i, certificate) in Certificates.Index())
        {
            certificates.SetData(i, certificate.Span);
        }
    }
}
