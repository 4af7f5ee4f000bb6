using System.Runtime.CompilerServices;

namespace Wetware.Capnp;

/// <summary>
/// A window of an array that contains one segment of a message. Invariant: 0 &lt;= Start &lt;= End &lt;= Bytes.Length while the message is
/// open; if the segment can grow, also End &lt;= Capacity &lt;= Bytes.Length. Each use of a pointer checks the bounds again, because a
/// reader may be used by mistake while another thread closes its message.
/// </summary>
internal sealed class Segment(MessageArena arena, int id)
{
    /// <summary>The message that the segment belongs to.</summary>
    public MessageArena Arena { get; } = arena;

    /// <summary>The segment's number in its message.</summary>
    public int Id { get; } = id;

    public byte[] Bytes = [];
    public int Start;
    public int End;
    public int Capacity;

    /// <summary>
    /// Increases each time a message stops using this segment. Readers, builders and orphans keep a copy, to detect that they are stale.
    /// </summary>
    public ushort Generation;

    /// <summary>The number of bytes in use.</summary>
    public int Length => End - Start;

    /// <summary>The bytes in use.</summary>
    public ReadOnlyMemory<byte> Memory => new(Bytes, Start, End - Start);

    /// <summary>
    /// Throws if a reader or builder belongs to an earlier message. The segment's bytes may belong to another message by now.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Check(ushort generation)
    {
        if (generation != Generation)
        {
            ThrowStale();
        }
    }

    /// <summary>Allocates words at the end. They are not cleared.</summary>
    /// <returns>The position of the first word; -1 if there is no room.</returns>
    public int TryAllocate(int words)
    {
        var position = End;
        if (words > (Capacity - position) >> 3)
        {
            return -1;
        }

        End = position + (words << 3);
        return position;
    }

    /// <summary>Passes the array to a new object, whose generations begin anew.</summary>
    public Segment Succeed()
    {
        var successor = new Segment(Arena, Id)
        {
            Bytes = Bytes,
            Start = Start,
            End = End,
            Capacity = Capacity,
        };
        Bytes = [];
        Start = End = Capacity = 0;
        return successor;
    }

    private static void ThrowStale() =>
        throw new ObjectDisposedException(
            null,
            "the message has ended; copy what you need before its answer is disposed or its call returns"
        );
}
