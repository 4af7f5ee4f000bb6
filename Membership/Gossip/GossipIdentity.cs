using System.Text;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Membership.Routing;

namespace Wetware.Membership.Gossip;

/// <summary>The identity of a node and the data that it publishes.</summary>
public sealed record GossipIdentity
{
    private readonly uint? _ttlMs;

    /// <summary>The node's private key. The caller disposes it.</summary>
    public required PeerKey Key { get; init; }

    /// <summary>The name of the cluster. Nodes of other clusters ignore each other.</summary>
    public required string Namespace { get; init; }

    /// <summary>Identifies this run of the process. It must differ between runs; see <c>ServerId.Create</c>.</summary>
    public required ServerId Server { get; init; }

    /// <summary>The host name, labels and addresses that the node publishes.</summary>
    public required Profile Profile { get; init; }

    /// <summary>Decides which nodes may be members. Called for every gossip packet.</summary>
    internal IAdmission Admission { get; init; } = IAdmission.Open;

    /// <summary>
    /// The TTL of the node's heartbeats, in milliseconds. If you set it, routing tables keep the node for this long after it falls silent.
    /// Otherwise they drop it as soon as it is declared dead.
    /// </summary>
    public uint TtlMs
    {
        get => _ttlMs ?? Limits.TtlMsDefault;
        init => _ttlMs = value;
    }

    internal bool IsTtlSet => _ttlMs is not null;

    /// <summary>
    /// The sequence number of the first heartbeat. Microseconds of the wall clock are suitable, because a restart with the same key must
    /// continue above the numbers of the last run. If the clock went back, the node learns the right number from the others.
    /// </summary>
    public required ulong FirstSeq { get; init; }

    /// <summary>Checks the values.</summary>
    /// <exception cref="MembershipException">A value is invalid, or two values contradict each other.</exception>
    public void Validate()
    {
        if (Profile.Peer != Key.Peer)
        {
            throw new MembershipException("the profile does not belong to the key's peer");
        }

        if (Encoding.UTF8.GetByteCount(Namespace) is 0 or > Limits.NamespaceBytesMax)
        {
            throw new MembershipException($"the namespace must have 1 to {Limits.NamespaceBytesMax} bytes");
        }

        if (TtlMs is < 1_000 or > Limits.TtlMsMax)
        {
            throw new MembershipException($"the TTL must be from 1000 to {Limits.TtlMsMax} ms");
        }
    }
}
