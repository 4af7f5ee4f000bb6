namespace Wetware.Queue.Messages;

/// <summary>The dead letters that one queue holds from one source queue, which can be itself. An index; not replicated.</summary>
internal sealed class LetterGroup(byte[] source, LiveQueue holder)
{
    public byte[] Source => source;

    public LiveQueue Holder => holder;

    public bool HasMoved { get; } = !source.AsSpan().SequenceEqual(holder.Name);

    public RecordSet Records { get; set; } = RecordSet.Empty;

    /// <summary>The bytes of the messages and their records.</summary>
    public long Bytes { get; set; }
}
