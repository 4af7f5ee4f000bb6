using System.Reflection;
using System.Runtime.CompilerServices;
using Wetware.Client.Serialization.Code;

namespace Wetware.Client.Serialization;

/// <summary>Finds types with fields for which Native AOT has no metadata, so that they are neither stored nor compared.</summary>
/// <remarks>
/// A class with one known long needs 8 bytes. If its objects have 16, there is another field. A small one can hide in the padding, so the
/// absence of a finding proves nothing.
/// </remarks>
internal static class UnseenFields
{
    public const string Remedy =
        "keep data in public auto-properties with setters, or keep a type's metadata with "
        + "[DynamicDependency(DynamicallyAccessedMemberTypes.All, typeof(T))] on its constructor";

    public static IEnumerable<string> Find(IEnumerable<Shape> all) =>
        from shape in all
        where shape is { Kind: ShapeKind.Object, Type.IsAbstract: false } && Declarations.IsOfApplication(shape.Type)
        where IsLargerThan(shape.Type, KnownFieldsOf(shape))
        select $"{shape.Name} has a field that Native AOT hides; {Remedy}";

    /// <summary>Whether an object has more bytes than some fields need with any padding.</summary>
    /// <param name="type">The type of the object.</param>
    /// <param name="fields">The types of the fields, and the classes that declare them.</param>
    public static bool IsLargerThan(Type type, IEnumerable<(Type Type, Type? Owner)> fields)
    {
        var needed = fields.GroupBy(static one => one.Owner).Sum(own => Align(own.Sum(one => BytesOf(one.Type))));
        return SizeOf(type) > Math.Max(needed, sizeof(long));

        // A class packs its numbers. A struct keeps their order.
        int BytesOf(Type one) =>
            !type.IsValueType && (one.IsPrimitive || one.IsEnum)
                ? RuntimeHelpers.SizeOf(one.TypeHandle)
                : Align(RuntimeHelpers.SizeOf(one.TypeHandle));
    }

    /// <summary>The visible fields, and one for each other property that is read or ignored.</summary>
    private static IEnumerable<(Type, Type?)> KnownFieldsOf(Shape shape) =>
        shape
            .Info!.Properties.Where(property =>
                !Array.Exists(shape.Members, one => one.Property == property && (one.Field is not null || one.Role == MemberRole.Computed))
            )
            .Select(static one => (one.PropertyType, (one.AttributeProvider as MemberInfo)?.DeclaringType))
            .Concat(Declarations.FieldsOf(shape.Type).Select(static one => (one.FieldType, one.DeclaringType)));

    private static int Align(int bytes) => (bytes + sizeof(long) - 1) & -sizeof(long);

    private static long SizeOf(Type type)
    {
        if (type.IsValueType)
        {
            return RuntimeHelpers.SizeOf(type.TypeHandle);
        }

        // The smallest object has room for one pointer.
        return Declarations.Try(() => Declarations.Blank(type)) is { } blank ? BytesOfCopy(blank) - BytesOfCopy(new()) + nint.Size : 0;
    }

    private static long BytesOfCopy(object blank)
    {
        // The first copy also fills the caches of the runtime.
        _ = Declarations.Clone(blank);
        var before = GC.GetAllocatedBytesForCurrentThread();
        _ = Declarations.Clone(blank);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
