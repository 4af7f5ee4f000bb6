using Wetware.Capnp;
using Wetware.Capnp.Schema;
using Wetware.Compiler.Model;

namespace Wetware.Compiler.Request;

/// <summary>Reads the declarations of a CodeGeneratorRequest.</summary>
internal static class NodeReader
{
    public static SchemaNode Read(Node.Reader node)
    {
        var displayName = node.DisplayName.ToString();
        var prefix = (int)Math.Min(node.DisplayNamePrefixLength, (uint)node.DisplayName.Utf8.Length);
        var isStruct = node.Which == Node.Which.Struct;
        var isInterface = node.Which == Node.Which.Interface;
        return new SchemaNode
        {
            Id = node.Id,
            Kind =
                node.Which <= Node.Which.Annotation
                    ? (NodeKind)node.Which
                    : throw new RequestException($"{displayName} is a declaration of unknown kind {(int)node.Which}"),
            DisplayName = displayName,
            Name = System.Text.Encoding.UTF8.GetString(node.DisplayName.Utf8[prefix..]),
            ScopeId = node.ScopeId,
            Parameters = Parameters(node.Parameters),
            Nested = Each(node.NestedNodes, n => new NestedName(n.Name, n.Id)),
            Annotations = Annotations(node.Annotations),
            DataWords = isStruct ? node.Struct.DataWordCount : 0,
            Pointers = isStruct ? node.Struct.PointerCount : 0,
            IsGroup = isStruct && node.Struct.IsGroup,
            DiscriminantCount = isStruct ? node.Struct.DiscriminantCount : 0,
            DiscriminantOffset = isStruct ? node.Struct.DiscriminantOffset : 0,
            Fields = isStruct ? Each(node.Struct.Fields, ReadField) : [],
            Enumerants = node.Which == Node.Which.Enum ? Each(node.Enum.Enumerants, ReadEnumerant) : [],
            Methods = isInterface ? Each(node.Interface.Methods, ReadMethod) : [],
            Superclasses = isInterface
                ? Each(node.Interface.Superclasses, s => new SchemaSuperclass(s.Id, TypeReader.ReadBrand(s.Brand)))
                : [],
            ConstType = node.Which == Node.Which.Const ? TypeReader.Read(node.Const.Type) : new SchemaType(TypeKind.Void),
            ConstValue = node.Which == Node.Which.Const ? TypeReader.ReadValue(node.Const.Value) : SchemaValue.Void,
        };
    }

    private static SchemaField ReadField(Field.Reader field)
    {
        var isGroup = field.Which == Field.Which.Group;
        return new SchemaField
        {
            Name = field.Name,
            CodeOrder = field.CodeOrder,
            Discriminant = field.DiscriminantValue,
            Annotations = Annotations(field.Annotations),
            GroupId = isGroup ? field.Group.TypeId : 0,
            Offset = isGroup ? 0 : field.Slot.Offset,
            Type = isGroup ? new SchemaType(TypeKind.Void) : TypeReader.Read(field.Slot.Type),
            Default = isGroup ? SchemaValue.Void : TypeReader.ReadValue(field.Slot.DefaultValue),
        };
    }

    private static SchemaEnumerant ReadEnumerant(Enumerant.Reader enumerant, int ordinal) =>
        new()
        {
            Name = enumerant.Name,
            Ordinal = ordinal,
            CodeOrder = enumerant.CodeOrder,
            Annotations = Annotations(enumerant.Annotations),
        };

    private static SchemaMethod ReadMethod(Method.Reader method, int ordinal) =>
        new()
        {
            Name = method.Name,
            Ordinal = ordinal,
            CodeOrder = method.CodeOrder,
            ImplicitParameters = Parameters(method.ImplicitParameters),
            ParamsId = method.ParamStructType,
            ParamsBrand = TypeReader.ReadBrand(method.ParamBrand),
            ResultsId = method.ResultStructType,
            ResultsBrand = TypeReader.ReadBrand(method.ResultBrand),
            Annotations = Annotations(method.Annotations),
        };

    private static string[] Parameters(StructListReader<Node.Parameter.Reader> list) => Each(list, p => p.Name.ToString());

    private static SchemaAnnotation[] Annotations(StructListReader<Annotation.Reader> list) =>
        Each(list, a => new SchemaAnnotation(a.Id, TypeReader.ReadValue(a.Value), TypeReader.ReadBrand(a.Brand)));

    public static T[] Each<TReader, T>(StructListReader<TReader> list, Func<TReader, T> read)
        where TReader : struct, IStructReader<TReader> => Each(list, (item, _) => read(item));

    private static T[] Each<TReader, T>(StructListReader<TReader> list, Func<TReader, int, T> read)
        where TReader : struct, IStructReader<TReader>
    {
        var result = new T[list.Count];
        for (var i = 0; i < result.Length; i++)
        {
            result[i] = read(list[i], i);
        }

        return result;
    }
}
