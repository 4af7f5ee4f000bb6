using Wetware.Core;

namespace Wetware.Raft;

/// <summary>A change of one member, without a joint configuration (Ongaro 2014, section 4.1).</summary>
/// <param name="Type">The kind of change.</param>
/// <param name="NodeId">The member. <see cref="NodeId.None"/> means that nothing changes.</param>
/// <param name="Context">Opaque bytes for the application.</param>
public readonly record struct ConfChange(ConfChangeType Type, NodeId NodeId, ReadOnlyMemory<byte> Context)
{
    /// <summary>Converts the change to a <c>ConfChangeV2</c>, the form that can hold several changes.</summary>
    public ConfChangeV2 AsV2() => new(ConfChangeTransition.Auto, [new(Type, NodeId)], Context);

    /// <summary>The payload of an entry of type <see cref="EntryType.ConfChange"/>, as etcd/raft encodes it.</summary>
    public byte[] Encode() => ConfChangeCodec.Encode(this);

    /// <summary>Decodes the output of <see cref="Encode"/>. Returns false for other data.</summary>
    public static bool TryDecode(ReadOnlyMemory<byte> data, out ConfChange change) => ConfChangeCodec.TryDecode(data, out change);
}
