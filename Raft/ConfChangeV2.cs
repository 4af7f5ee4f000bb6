using System.Collections.Immutable;

namespace Wetware.Raft;

/// <summary>
/// A set of changes that take effect together. They use a joint configuration if the transition asks for one, or if there is more than one
/// change (Ongaro 2014, section 4.3). An empty set with the automatic transition ends the current joint configuration.
/// </summary>
/// <param name="Transition">Whether and how a joint configuration is used.</param>
/// <param name="Changes">The changes, made in this order.</param>
/// <param name="Context">Opaque bytes for the application.</param>
public sealed record ConfChangeV2(ConfChangeTransition Transition, ImmutableArray<ConfChangeSingle> Changes, ReadOnlyMemory<byte> Context)
{
    /// <summary>The change that leaves a joint configuration.</summary>
    public static ConfChangeV2 Leave { get; } = new(ConfChangeTransition.Auto, [], default);

    /// <summary>Whether the change leaves a joint configuration.</summary>
    public bool LeavesJoint => Transition == ConfChangeTransition.Auto && Changes.IsEmpty;

    /// <summary>
    /// Whether the change enters a joint configuration, and whether the leader later leaves that configuration automatically.
    /// </summary>
    public bool EntersJoint(out bool autoLeave)
    {
        autoLeave = Transition != ConfChangeTransition.JointExplicit;
        return Transition != ConfChangeTransition.Auto || Changes.Length > 1;
    }

    /// <summary>The payload of an entry of type <see cref="EntryType.ConfChangeV2"/>, as etcd/raft encodes it.</summary>
    public byte[] Encode() => ConfChangeCodec.Encode(this);

    /// <summary>Decodes the output of <see cref="Encode"/>, or no bytes as <see cref="Leave"/>. Returns false for other data.</summary>
    public static bool TryDecode(ReadOnlyMemory<byte> data, out ConfChangeV2 change) => ConfChangeCodec.TryDecode(data, out change);

    /// <summary>Decodes the change in a committed entry of either type. Returns false for a normal entry or an invalid payload.</summary>
    public static bool TryDecode(in Entry entry, out ConfChangeV2 change)
    {
        if (entry.Type == EntryType.ConfChange && ConfChange.TryDecode(entry.Data, out var single))
        {
            change = single.AsV2();
            return true;
        }

        change = Leave;
        return entry.Type == EntryType.ConfChangeV2 && TryDecode(entry.Data, out change);
    }
}
