namespace Wetware.Wasm.Runtime;

/// <summary>
/// The memory.* instructions. Long copies are split into parts, so that a guest that the host has stopped can skip the rest.
/// </summary>
internal static unsafe class BulkMemory
{
    // The number of bytes that are copied between two checks for a stop. At 5 GB/s they take about 1 ms, well within the 10 ms that
    // stopping a guest may take.
    private const uint PieceBytes = 4 << 20;

    public static int Size(int memory, InstanceContext context) => (int)context.Memories[memory].Pages;

    public static int Grow(uint delta, int memory, InstanceContext context)
    {
        var before = context.Memories[memory].Grow(delta);
        if (before >= 0 && context.CountsFuel)
        {
            Arithmetic.Burn(context, delta, -1, 0);
        }

        return before;
    }

    public static void Init(uint to, uint from, uint count, int segment, int memory, InstanceContext context, int function, int offset)
    {
        var source = context.Instance!.DataSegment(segment).Span;
        if ((ulong)from + count > (ulong)source.Length || !context.Memories[memory].TrySpan(to, count, out var target))
        {
            throw Trap.Make(TrapKind.MemoryOutOfBounds, context, function, offset);
        }

        Arithmetic.BurnBulk(context, count, function, offset);
        source.Slice((int)from, (int)count).CopyTo(target);
    }

    public static void Drop(int segment, InstanceContext context) => context.Instance!.DropData(segment);

    public static void Fill(uint to, int value, uint count, int memory, InstanceContext context, int function, int offset)
    {
        var at = At(to, count, memory, context, function, offset);
        Arithmetic.BurnBulk(context, count, function, offset);
        while (count > PieceBytes)
        {
            new Span<byte>(at, (int)PieceBytes).Fill((byte)value);
            at += PieceBytes;
            count -= PieceBytes;
            if (Volatile.Read(ref context.Interrupt) != 0)
            {
                return;
            }
        }

        new Span<byte>(at, (int)count).Fill((byte)value);
    }

    public static void Copy(uint to, uint from, uint count, int memory, int origin, InstanceContext context, int function, int offset)
    {
        var target = At(to, count, memory, context, function, offset);
        var source = At(from, count, origin, context, function, offset);
        Arithmetic.BurnBulk(context, count, function, offset);
        if (to <= from)
        {
            for (; count > PieceBytes; count -= PieceBytes, target += PieceBytes, source += PieceBytes)
            {
                Buffer.MemoryCopy(source, target, PieceBytes, PieceBytes);
                if (Volatile.Read(ref context.Interrupt) != 0)
                {
                    return;
                }
            }
        }
        else
        {
            // The target is above the source. Copying from the end avoids overwriting bytes that have not been read.
            for (; count > PieceBytes; count -= PieceBytes)
            {
                Buffer.MemoryCopy(source + count - PieceBytes, target + count - PieceBytes, PieceBytes, PieceBytes);
                if (Volatile.Read(ref context.Interrupt) != 0)
                {
                    return;
                }
            }
        }

        Buffer.MemoryCopy(source, target, count, count);
    }

    /// <summary>Checks a range, and returns its address. Loads and stores use it for all memories but the first.</summary>
    public static byte* At(ulong start, uint count, int memory, InstanceContext context, int function, int offset) =>
        context.Memories[memory] is var target && start + count <= (ulong)target.Length
            ? target.Base + start
            : throw Trap.Make(TrapKind.MemoryOutOfBounds, context, function, offset);
}
