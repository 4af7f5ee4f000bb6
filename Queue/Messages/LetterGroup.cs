namespace Wetware.Queue.Messages;

/// <summary>The dead letters that one queue holds from one source queue, which can be itself. An index; not replicated.</summary>
internal sealed class LetterGroup(byte[] source, LiveQueue holder, RecordPager pager)
{
    public byte[] Source => source;

    public LiveQueue Holder => holder;

    public bool HasMoved { get; } = !source.AsSpan().SequenceEqual(holder.Name);

    /// <summary>The offsets of the letters, with empty values. The holder has their records.</summary>
    public RecordSet Records { get; } = new(pager);

    /// <summary>The bytes of the messages and their records.</summary>
    public long Bytes { get; set; }
}
