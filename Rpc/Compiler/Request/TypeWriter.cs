using Wetware.Capnp.Schema;
using Wetware.Compiler.Model;

namespace Wetware.Compiler.Request;

/// <summary>
/// Writes the types, brands (type arguments) and values of a CodeGeneratorRequest. Types and values start with a tag that equals their
/// kind.
/// </summary>
internal static class TypeWriter
{
    public static void Write(Capnp.Schema.Type.Builder target, SchemaType type)
    {
        target.Raw.SetUInt16(0, (ushort)type.Kind);
        switch (type.Kind)
        {
            case TypeKind.List:
                Write(target.List.InitElementType(), type.Element!);
                break;
            case TypeKind.Enum or TypeKind.Struct or TypeKind.Interface:
                // In schema.capnp's Type, the union members for enums, structs and interfaces have the same layout, so the one for structs
                // serves all three.
                var named = target.Struct;
                named.TypeId = type.TypeId;
                WriteBrand(named.InitBrand, type.Brand);
                break;
            case TypeKind.AnyPointer:
                WriteAny(target.AnyPointer, type);
                break;
        }
    }

    public static void WriteBrand(Func<Brand.Builder> init, SchemaBrand brand) =>
        ListWriter.UnlessEmpty(
            brand.Scopes,
            count => init().InitScopes(count),
            (target, scope) =>
            {
                target.ScopeId = scope.ScopeId;
                if (scope.Inherit)
                {
                    target.SetInherit();
                }
                else
                {
                    ListWriter.Always(scope.Bindings, target.InitBind, (to, type) => Write(to.InitType(), type!));
                }
            }
        );

    public static void WriteValue(Value.Builder target, SchemaValue value)
    {
        // A scalar is at the first aligned offset after the 16 bits of the tag.
        var bits = new SchemaType(value.Kind).Bits;
        target.Raw.SetUInt16(0, (ushort)value.Kind);
        value.WriteTo(target.Raw, bits == 0 ? 0 : Math.Max(1, 16 / bits));
    }

    private static void WriteAny(Capnp.Schema.Type.AnyPointer.Builder target, SchemaType type)
    {
        switch (type.Any)
        {
            case AnyKind.Struct:
                target.Unconstrained.SetStruct();
                break;
            case AnyKind.List:
                target.Unconstrained.SetList();
                break;
            case AnyKind.Capability:
                target.Unconstrained.SetCapability();
                break;
            case AnyKind.MethodParameter:
                var own = target.InitImplicitMethodParameter();
                own.ParameterIndex = (ushort)type.ParameterIndex;
                break;
            case AnyKind.Parameter:
                var parameter = target.InitParameter();
                (parameter.ScopeId, parameter.ParameterIndex) = (type.ParameterScope, (ushort)type.ParameterIndex);
                break;
        }
    }
}
