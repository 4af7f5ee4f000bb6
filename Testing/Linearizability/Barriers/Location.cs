using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Wetware.Linearizability.Barriers;

/// <summary>A field or an array element, also within a struct. Unlike its address, this does not change when its object moves.</summary>
/// <param name="Holder">The object that contains it, or a static field itself.</param>
/// <param name="Offset">The bytes before it in that object.</param>
internal readonly record struct Location(object Holder, nint Offset)
{
    private const nint StaticOffset = -1;
    private const nint CollectionOffset = -2;

    public bool IsStatic => Offset == StaticOffset;

    public static Location OfStatic(FieldInfo field) => new(field, StaticOffset);

    /// <summary>Stands for all the content of a collection, which can be neither loaded nor stored.</summary>
    public static Location OfCollection(object collection) => new(collection, CollectionOffset);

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

    public Bits Load(Layout layout)
    {
        if (IsStatic)
        {
            return new(((FieldInfo)Holder).GetValue(null), 0);
        }

        if (layout.MayHaveReferences)
        {
            return new(Unsafe.As<byte, object?>(ref Address()), 0);
        }

        var number = UInt128.Zero;
        Unsafe.CopyBlockUnaligned(ref Unsafe.As<UInt128, byte>(ref number), ref Address(), (uint)layout.Bytes);
        return new(null, number);
    }

    public void Store(Layout layout, Bits value)
    {
        var number = value.Number;
        if (IsStatic)
        {
            ((FieldInfo)Holder).SetValue(null, value.Reference);
        }
        else if (layout.MayHaveReferences)
        {
            Unsafe.As<byte, object?>(ref Address()) = value.Reference;
        }
        else
        {
            Unsafe.CopyBlockUnaligned(ref Address(), ref Unsafe.As<UInt128, byte>(ref number), (uint)layout.Bytes);
        }
    }

    public bool Equals(Location other) => Holder == other.Holder && Offset == other.Offset;

    public override int GetHashCode() => RuntimeHelpers.GetHashCode(Holder) + (int)Offset;

    private static ref byte DataOf(object holder) => ref Unsafe.As<StrongBox<byte>>(holder).Value;

    private ref byte Address() => ref Unsafe.Add(ref DataOf(Holder), Offset);
}
