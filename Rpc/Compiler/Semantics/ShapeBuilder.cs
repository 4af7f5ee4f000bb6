using Wetware.Compiler.Layout;
using Wetware.Compiler.Model;
using Wetware.Compiler.Syntax;

namespace Wetware.Compiler.Semantics;

/// <summary>Lays out one struct. Fields are placed in the order of their ordinals, so a new field never moves an old one.</summary>
internal sealed class ShapeBuilder(Scope scope, Func<Expression, SchemaType> typeOf)
{
    private readonly List<Shape> _members = [];
    private readonly ErrorList _errors = new();

    public Shape Build(Declaration syntax)
    {
        new MemberRules(scope, _errors).Check(syntax);
        var root = new Shape(syntax, null, new StructSpace());
        Collect(root, syntax, 0);
        _errors.ThrowIfAny();
        foreach (var member in _members.Where(member => member.Syntax.Number is not null).OrderBy(member => member.Syntax.Number))
        {
            try
            {
                member.Enlist();
                Place(member);
            }
            catch (NotSupportedException fault)
            {
                throw scope.Error(member.Syntax, fault.Message);
            }
        }

        return Math.Max(root.Sections.DataWords, root.Sections.Pointers) <= ushort.MaxValue
            ? root
            : throw scope.Error(syntax, "a struct has at most 65535 words of data and 65535 pointers");
    }

    private int Collect(Shape parent, Declaration block, int codeOrder)
    {
        var union = block.Kind == DeclarationKind.Union ? parent.Union = new UnionSpace(parent.Space) : null;
        foreach (var member in block.Members)
        {
            if (member.Name.Length == 0)
            {
                codeOrder = Collect(parent, member, codeOrder);
            }
            else if (member.Kind is DeclarationKind.Field or DeclarationKind.Param or DeclarationKind.Union or DeclarationKind.Group)
            {
                var shape = new Shape(member, parent, union is null ? parent.Space : new MemberSpace(union))
                {
                    CodeOrder = codeOrder++,
                    InUnion = union is not null,
                };
                _errors.Try(() => shape.Type = member.Type is null ? null : typeOf(member.Type));
                _members.Add(shape);
                Collect(shape, member, 0);
            }
        }

        return codeOrder;
    }

    private void Place(Shape member)
    {
        switch (member.Type)
        {
            case null when member.Union!.TagOffset is not null:
                throw scope.Error(member.Syntax, "at most one member of a union can have a lower ordinal than the union");
            case null:
                member.Union!.AddTag();
                break;
            case { Kind: TypeKind.Void }:
                member.Space.AddVoid();
                break;
            case var type:
                member.Offset = type.IsPointer ? member.Space.AddPointer() : member.Space.AddData(int.Log2(type.Bits));
                break;
        }
    }
}
