using Wetware.Compiler.Model;
using Wetware.Compiler.Syntax;

namespace Wetware.Compiler.Semantics;

/// <summary>
/// Compiles one declaration to a node of schema.capnp. A struct also yields nodes for its groups, and an interface for the parameter and
/// result lists of its methods.
/// </summary>
internal sealed class NodeCompiler(Scope scope, FileSet files, Resolver resolver, Evaluator values, ErrorList errors)
{
    private readonly Declaration _syntax = scope.Syntax;
    private readonly List<SchemaNode> _nodes = [];

    public List<SchemaNode> Compile()
    {
        new MemberRules(scope, errors).Check(_syntax);
        var node = Node(_syntax, scope.Id, scope.DisplayName) with
        {
            Kind = Enum.Parse<NodeKind>(_syntax.Kind.ToString()),
            ScopeId = scope.Parent?.Id ?? 0,
            Annotations = Annotations(_syntax),
            Nested =
            [
                .. scope.Members.Values.Where(member => !member.IsAlias).Select(member => new NestedName(member.Syntax.Name, member.Id)),
            ],
        };
        _nodes.Add(
            node.Kind switch
            {
                NodeKind.Struct => Struct(node, values.ShapeOf(scope)),
                NodeKind.Enum => node with { Enumerants = Members(DeclarationKind.Enumerant, Enumerant) },
                NodeKind.Interface => node with
                {
                    Superclasses = Each(_syntax.Superclasses, Superclass),
                    Methods = Members(DeclarationKind.Method, Method),
                },
                NodeKind.Const => node with { ConstType = values.ValueOf(scope).Type, ConstValue = values.ValueOf(scope).Value },
                NodeKind.Annotation => node with { ConstType = resolver.TypeOf(scope, _syntax.Type!), Targets = _syntax.Targets },
                _ => node,
            }
        );
        return _nodes;
    }

    private SchemaNode Node(Declaration syntax, ulong id, string displayName) =>
        new()
        {
            Id = id,
            Kind = NodeKind.Struct,
            DisplayName = displayName,
            Name = displayName[(displayName.AsSpan().LastIndexOfAny('.', ':') + 1)..],
            ScopeId = 0,
            Parameters = syntax.TypeParameters,
            IsGeneric = scope.Brand.Scopes.Count > 0,
            Annotations = [],
            Nested = [],
            Doc = syntax.Doc,
            Bytes = (syntax.Start, syntax.End),
        };

    private SchemaNode Struct(SchemaNode node, Shape shape) =>
        node with
        {
            DataWords = shape.Sections.DataWords,
            Pointers = shape.Sections.Pointers,
            IsGroup = shape.Parent is not null,
            DiscriminantCount = shape.DiscriminantCount,
            DiscriminantOffset = (uint)(shape.Union?.TagOffset ?? 0),
            Fields = Each(shape.Fields.Values.Index(), field => Field(node, field.Item, field.Index)),
        };

    private SchemaField Field(SchemaNode parent, Shape field, int index)
    {
        var syntax = field.Syntax;
        var group = field.Type is null ? Ids.OfGroup(parent.Id, index) : 0;
        if (group != 0)
        {
            _nodes.Add(Struct(Node(syntax, group, $"{parent.DisplayName}.{syntax.Name}") with { ScopeId = parent.Id }, field));
        }

        return new()
        {
            Name = syntax.Name,
            CodeOrder = field.CodeOrder,
            Ordinal = (ushort?)syntax.Number,
            Discriminant = field.Discriminant,
            Annotations = Annotations(syntax),
            GroupId = group,
            Offset = (uint)field.Offset,
            Type = field.Type ?? new(TypeKind.Void),
            Default = values.DefaultOf(scope, field),
            StatesDefault = syntax.Value is not null,
            Doc = syntax.Doc,
        };
    }

    private SchemaEnumerant Enumerant(Declaration syntax, int codeOrder) =>
        new()
        {
            Name = syntax.Name,
            Ordinal = (int)syntax.Number!,
            CodeOrder = codeOrder,
            Annotations = Annotations(syntax),
            Doc = syntax.Doc,
        };

    private SchemaSuperclass Superclass(Expression name)
    {
        var (target, brand) = resolver.Find(DeclarationKind.Interface, scope, name);
        return new(target.Id, brand);
    }

    private SchemaMethod Method(Declaration syntax, int codeOrder)
    {
        var (parameters, results) = (Parameters(syntax, results: false), Parameters(syntax, results: true));
        return new()
        {
            Name = syntax.Name,
            Ordinal = (int)syntax.Number!,
            CodeOrder = codeOrder,
            ImplicitParameters = syntax.TypeParameters,
            ParamsId = parameters.Id,
            ParamsBrand = parameters.Brand,
            ResultsId = results.Id,
            ResultsBrand = results.Brand,
            Annotations = Annotations(syntax),
            Doc = syntax.Doc,
        };
    }

    private (ulong Id, SchemaBrand Brand) Parameters(Declaration method, bool results)
    {
        var (list, own) = (method.Members[results ? 1 : 0], method.TypeParameters);
        if (list.Kind == DeclarationKind.Stream)
        {
            return files.Import(scope, list.Type!).Members.Values.Any(member => member.Id == WellKnownIds.StreamResult)
                ? (WellKnownIds.StreamResult, SchemaBrand.None)
                : throw scope.Error(list, "the /capnp/stream.capnp in the import folders does not declare StreamResult");
        }

        if (list.Type is not null)
        {
            var (target, brand) = resolver.Find(DeclarationKind.Struct, scope, list.Type, name => SchemaType.Parameter(0, own, name));
            return (target.Id, brand);
        }

        var id = Ids.OfParameters(scope.Id, (int)method.Number!, results);
        var node = Node(list, id, $"{scope.DisplayName}.{method.Name}${(results ? "Results" : "Params")}");
        var shape = new ShapeBuilder(scope, type => resolver.TypeOf(scope, type, name => SchemaType.Parameter(id, own, name))).Build(list);
        _nodes.Add(Struct(node with { Parameters = own, IsGeneric = node.IsGeneric || own.Count > 0 }, shape));
        return (id, scope.Brand);
    }

    private List<SchemaAnnotation> Annotations(Declaration on) => Each(on.Annotations, use => Annotation(on, use));

    private SchemaAnnotation Annotation(Declaration on, Expression use)
    {
        var (target, brand) = resolver.Find(DeclarationKind.Annotation, scope, use.Head);
        if ((target.Syntax.Targets & (1 << (int)on.Kind)) == 0)
        {
            throw scope.Error(use, $"the targets of '{use.Value}' do not include {on.Kind.ToString().ToLowerInvariant()}");
        }

        var type = resolver.Substitute(scope, use, brand, resolver.TypeOf(target, target.Syntax.Type!));
        var value =
            use.Kind == ExpressionKind.Application ? values.Evaluate(scope, use.Content, type)
            : type.Kind == TypeKind.Void ? SchemaValue.Void
            : throw scope.Error(use, $"'{use.Value}' needs a value of type {resolver.Describe(type)}");
        return new(target.Id, value, brand);
    }

    private List<T> Members<T>(DeclarationKind kind, Func<Declaration, int, T> compile) =>
        Each(_syntax.Members.Where(member => member.Kind == kind).Index().OrderBy(member => member.Item.Number), member =>
            compile(member.Item, member.Index)
        );

    private List<T> Each<TSource, T>(IEnumerable<TSource> sources, Func<TSource, T> compile)
    {
        var compiled = new List<T>();
        foreach (var source in sources)
        {
            errors.Try(() => compiled.Add(compile(source)));
        }

        return compiled;
    }
}
