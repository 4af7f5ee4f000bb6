namespace Wetware.Membership.Gossip;

/// <summary>Identifies a member's signed record in twelve bytes, instead of the three hundred of the record itself.</summary>
/// <param name="Tail">The peer's short name: the last 64 bits of its peer id, which identify it in gossip packets.</param>
/// <param name="SeqLow">The low 32 bits of the record's sequence number, which is enough to distinguish successive records.</param>
internal readonly record struct Digest(ulong Tail, uint SeqLow)
{
    internal static Digest Of(SignedRecord record) => new(record.Tail, (uint)record.Record.Seq);

    internal bool Names(SignedRecord record) => Tail == record.Tail && SeqLow == (uint)record.Record.Seq;
}
