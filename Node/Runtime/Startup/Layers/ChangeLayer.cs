using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Access;
using Wetware.Host.Control.Changes;
using Wetware.Host.Membership;
using Wetware.Host.Services.Blobs;
using Wetware.Host.Services.Queues.Recurring;

namespace Wetware.Host.Startup.Layers;

/// <summary>
/// The parts that predict the effects of an operator's changes, such as a member's removal, and refuse dangerous ones. They are created at
/// the first call from an operator.
/// </summary>
internal sealed class ChangeLayer
{
    /// <param name="node">The layers below.</param>
    /// <param name="hosts">The running nodes.</param>
    /// <param name="blobs">The blobs of this node.</param>
    /// <param name="revocations">The revocations of the cluster.</param>
    /// <param name="book">Its policy.</param>
    /// <param name="recurring">Its recurring publishes.</param>
    /// <param name="programs">The detached programs; null if the node lacks their module.</param>
    public ChangeLayer(
        NodeLayers node,
        IHosts hosts,
        BlobService blobs,
        RevocationBook revocations,
        PolicyBook book,
        RecurringStore recurring,
        IDependents? programs
    )
    {
        var (env, access, _, consensus, replication, groups) = node;
        var first = consensus.Group;
        Holdings = new(hosts, blobs, access.Admission, access.Key, env.Time);
        var pins = new BlobDependents(isLinear => replication.KeysOf(ServiceNames.Blobs, isLinear), blobs, Holdings, hosts);
        IDependents[] all =
        [
            programs ?? new UncheckedPrograms(isLinear => replication.KeysOf("programs", isLinear)),
            new CrawlDependents(replication.KeysOf(ServiceNames.Crawls)),
            new RecurringDependents(recurring),
            pins,
        ];
        var members = new MemberAssessor(first, groups.Surveyor, all);
        Guard = new(
            first,
            members,
            new(first, groups.Surveyor, members, all, access.Admission, revocations, Holdings, env.Options.Namespace, env.Time),
            new(access.Admission.Rules, access.Policy, book, ListedMembers),
            revocations,
            pins,
            all,
            env.Time
        );

        IEnumerable<PeerId> ListedMembers() =>
            first.Directory.Members.Select(static member => member.Peer).Distinct().ToArray() is [_, _, ..] several
                ? several.Where(peer => access.Admission.Rules.Listed.Contains(peer) && !HasCertificate(peer))
                : [];

        bool HasCertificate(PeerId peer) =>
            peer == access.Peer ? !access.Key.Certificate.IsEmpty : access.Admission.CertificateOf(peer) is not null;
    }

    public HoldingsReader Holdings { get; }

    public ChangeGuard Guard { get; }
}
