namespace Wetware.Capnp;

/// <summary>
/// An object of a message under construction without a pointer to it. <see cref="PointerBuilder.Disown"/> takes it from one place, and
/// <see cref="PointerBuilder.Adopt"/> puts it into another place of the same message, without a copy. Disposal without adoption clears the
/// object.
/// </summary>
public sealed class Orphan : IDisposable
{
    private readonly Segment _segment;
    private readonly int _start;
    private readonly ushort _generation;
    private WirePointer _pointer;

    internal Orphan(Segment segment, WirePointer pointer, int start)
    {
        _segment = segment;
        _generation = segment.Generation;
        _pointer = pointer;
        _start = start;
    }

    /// <summary>Whether there is no object, because it was null, adopted or disposed.</summary>
    public bool IsNull => _pointer.IsNull;

    // Whether the message was reset or disposed. The segment's array cannot tell that, because a reset keeps it for the next message.
    private bool IsStale => _generation != _segment.Generation;

    /// <summary>Clears the object if it was not adopted and its message was not reset.</summary>
    public void Dispose()
    {
        var pointer = Take();
        if (pointer.IsNull || IsStale)
        {
            return;
        }

        if (pointer.IsCapability)
        {
            _segment.Arena.Capabilities.Take(pointer.CapabilityIndex)?.Dispose();
        }
        else
        {
            WireEraser.EraseObject(_segment, _start, pointer, Limits.BuilderNestingMax);
        }
    }

    internal void AdoptInto(Segment segment, int position)
    {
        if (!ReferenceEquals(segment.Arena, _segment.Arena) || IsStale)
        {
            throw new InvalidOperationException("an orphan can only be adopted in its own message, before that is reset");
        }

        WireEraser.Erase(segment, position);
        var pointer = Take();
        if (pointer.IsNull || pointer.IsCapability)
        {
            pointer.Store(segment.Bytes, position);
        }
        else
        {
            WireBuilder.Point(segment, position, _segment, _start, pointer);
        }
    }

    private WirePointer Take()
    {
        var taken = _pointer;
        _pointer = default;
        return taken;
    }
}
