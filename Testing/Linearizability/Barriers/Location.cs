using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Wetware.Linearizability.Barriers;

/// <summary>A field or an array element, also within a struct. Unlike its address, this does not change when its object moves.</summary>
/// <param name="Holder">The object that contains it, or the interned name of a static field.</param>
/// <param name="Offset">The bytes before it in that object.</param>
internal readonly record struct Location(object Holder, nint Offset)
{
    public static Location Of(object holder, ref byte address) => new(holder, Unsafe.ByteOffset(ref DataOf(holder), ref address));

    /// <summary>Whether it lies in its object. The runtime keeps the fixed size of a type's objects in the second word of its handle.</summary>
    public bool IsInside()
    {
        if (Offset < 0)
        {
            return false;
        }

        var type = Holder.GetType();
        var items = Holder is Array array ? array.LongLength * RuntimeHelpers.SizeOf(type.GetElementType()!.TypeHandle) : 0;
        return Offset < Marshal.ReadInt32(type.TypeHandle.Value, sizeof(int)) - (2 * IntPtr.Size) + items;
    }

    public bool IsZero(int bytes) =>
        Holder is not string
        && !MemoryMarshal.CreateReadOnlySpan(ref Unsafe.Add(ref DataOf(Holder), Offset), bytes).ContainsAnyExcept((byte)0);

    public bool Equals(Location other) => Holder == other.Holder && Offset == other.Offset;

    public override int GetHashCode() => RuntimeHelpers.GetHashCode(Holder) + (int)Offset;

    private static ref byte DataOf(object holder) => ref Unsafe.As<StrongBox<byte>>(holder).Value;
}
