using System.Text;
using Wetware.Capnp.Schema;
using Wetware.Compiler.Model;

namespace Wetware.Compiler.Request;

/// <summary>Writes the declarations of a CodeGeneratorRequest.</summary>
internal static class NodeWriter
{
    public static void Write(Node.Builder target, SchemaNode node)
    {
        (target.Id, target.ScopeId, target.IsGeneric) = (node.Id, node.ScopeId, node.IsGeneric);
        (target.StartByte, target.EndByte) = ((uint)node.Bytes.Start, (uint)node.Bytes.End);
        target.SetDisplayName(node.DisplayName);
        target.DisplayNamePrefixLength = (uint)Encoding.UTF8.GetByteCount(node.DisplayName[..^node.Name.Length]);
        ListWriter.UnlessEmpty(node.Parameters, target.InitParameters, (to, name) => to.SetName(name));
        ListWriter.UnlessEmpty(node.Annotations, target.InitAnnotations, WriteAnnotation);
        if (node.IsDeclared)
        {
            ListWriter.Always(node.Nested, target.InitNestedNodes, (to, nested) =>
            {
                to.Id = nested.Id;
                to.SetName(nested.Name);
            });
        }

        switch (node.Kind)
        {
            case NodeKind.Struct:
                WriteStruct(target.InitStruct(), node);
                break;
            case NodeKind.Enum:
                ListWriter.Always(node.Enumerants, target.InitEnum().InitEnumerants, WriteEnumerant);
                break;
            case NodeKind.Interface:
                ListWriter.Always(node.Methods, target.InitInterface().InitMethods, WriteMethod);
                ListWriter.Always(node.Superclasses, target.Interface.InitSuperclasses, (to, above) =>
                {
                    to.Id = above.Id;
                    TypeWriter.WriteBrand(to.InitBrand, above.Brand);
                });
                break;
            case NodeKind.Const:
                TypeWriter.Write(target.InitConst().InitType(), node.ConstType);
                TypeWriter.WriteValue(target.Const.InitValue(), node.ConstValue);
                break;
            case NodeKind.Annotation:
                TypeWriter.Write(target.InitAnnotation().InitType(), node.ConstType);
                WriteTargets(target.Annotation, bit => (node.Targets & (1 << bit)) != 0);
                break;
        }
    }

    private static void WriteTargets(Node.Annotation.Builder to, Func<int, bool> has)
    {
        (to.TargetsFile, to.TargetsConst, to.TargetsEnum, to.TargetsEnumerant) = (has(0), has(1), has(2), has(3));
        (to.TargetsStruct, to.TargetsField, to.TargetsUnion, to.TargetsGroup) = (has(4), has(5), has(6), has(7));
        (to.TargetsInterface, to.TargetsMethod, to.TargetsParam, to.TargetsAnnotation) = (has(8), has(9), has(10), has(11));
    }

    private static void WriteStruct(Node.Struct.Builder target, SchemaNode node)
    {
        (target.DataWordCount, target.PointerCount, target.IsGroup) = ((ushort)node.DataWords, (ushort)node.Pointers, node.IsGroup);
        (target.DiscriminantCount, target.DiscriminantOffset) = ((ushort)node.DiscriminantCount, node.DiscriminantOffset);
        target.PreferredListEncoding = ElementSize.InlineComposite;
        ListWriter.UnlessEmpty(node.Fields, target.InitFields, WriteField);
    }

    private static void WriteField(Field.Builder target, SchemaField field)
    {
        target.SetName(field.Name);
        (target.CodeOrder, target.DiscriminantValue) = ((ushort)field.CodeOrder, field.Discriminant);
        ListWriter.UnlessEmpty(field.Annotations, target.InitAnnotations, WriteAnnotation);
        if (field.Ordinal is { } ordinal)
        {
            var number = target.Ordinal;
            number.Explicit = ordinal;
        }

        if (field.IsGroup)
        {
            var group = target.InitGroup();
            group.TypeId = field.GroupId;
            return;
        }

        var slot = target.InitSlot();
        (slot.Offset, slot.HadExplicitDefault) = (field.Offset, field.StatesDefault);
        TypeWriter.Write(slot.InitType(), field.Type);
        TypeWriter.WriteValue(slot.InitDefaultValue(), field.Default);
    }

    private static void WriteEnumerant(Enumerant.Builder target, SchemaEnumerant enumerant)
    {
        target.SetName(enumerant.Name);
        target.CodeOrder = (ushort)enumerant.CodeOrder;
        ListWriter.UnlessEmpty(enumerant.Annotations, target.InitAnnotations, WriteAnnotation);
    }

    private static void WriteMethod(Method.Builder target, SchemaMethod method)
    {
        target.SetName(method.Name);
        (target.CodeOrder, target.ParamStructType, target.ResultStructType) = ((ushort)method.CodeOrder, method.ParamsId, method.ResultsId);
        ListWriter.Always(method.ImplicitParameters, target.InitImplicitParameters, (to, name) => to.SetName(name));
        TypeWriter.WriteBrand(target.InitParamBrand, method.ParamsBrand);
        TypeWriter.WriteBrand(target.InitResultBrand, method.ResultsBrand);
        ListWriter.UnlessEmpty(method.Annotations, target.InitAnnotations, WriteAnnotation);
    }

    private static void WriteAnnotation(Annotation.Builder target, SchemaAnnotation annotation)
    {
        target.Id = annotation.Id;
        var brand = target.InitBrand();
        TypeWriter.WriteBrand(() => brand, annotation.Brand);
        TypeWriter.WriteValue(target.InitValue(), annotation.Value);
    }
}
