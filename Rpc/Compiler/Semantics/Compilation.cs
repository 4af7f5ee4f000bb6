using Wetware.Compiler.Model;
using Wetware.Compiler.Syntax;

namespace Wetware.Compiler.Semantics;

/// <summary>Compiles all declarations of some files, and those of other files that they depend on.</summary>
internal sealed class Compilation
{
    private readonly ErrorList _errors = new();
    private readonly FileSet _files;
    private readonly Resolver _resolver;
    private readonly Evaluator _values;
    private readonly Queue<ulong> _wanted = [];
    private readonly Dictionary<ulong, SchemaNode> _nodes = [];

    public Compilation(Func<SourceText, string, SourceText?> find, bool requiresIds)
    {
        _files = new FileSet(find, requiresIds, _errors);
        _resolver = new Resolver(_files);
        _values = new Evaluator(_files, _resolver);
    }

    /// <exception cref="CompileException">The schemas have errors.</exception>
    public SchemaRequest Compile(IReadOnlyList<SourceText> sources)
    {
        var requested = new List<Scope>();
        foreach (var source in sources)
        {
            _errors.Try(() => requested.Add(_files.Load(source)));
        }

        requested.ForEach(Want);

        var seen = new HashSet<ulong>();
        while (_wanted.TryDequeue(out var id))
        {
            if (seen.Add(id) && _files.Scopes.TryGetValue(id, out var scope))
            {
                _errors.Try(() => Add(scope));
            }
        }

        _errors.ThrowIfAny();
        return new SchemaRequest(_nodes, requested.ConvertAll(Describe));
    }

    private void Want(Scope scope)
    {
        if (scope.IsAlias)
        {
            _errors.Try(() => _resolver.TargetOf(scope));
            return;
        }

        _wanted.Enqueue(scope.Id);
        foreach (var member in scope.Members.Values)
        {
            Want(member);
        }
    }

    private void Add(Scope scope)
    {
        foreach (var node in new NodeCompiler(scope, _files, _resolver, _values, _errors).Compile())
        {
            _nodes[node.Id] = node;
            foreach (var id in DependenciesOf(node))
            {
                _wanted.Enqueue(id);
            }
        }
    }

    private static IEnumerable<ulong> DependenciesOf(SchemaNode node)
    {
        SchemaType[] types =
        [
            node.ConstType,
            .. node.Fields.Select(field => field.Type),
            .. node.Superclasses.Select(above => above.Type),
            .. node.Methods.Select(method => method.Params),
            .. node.Methods.Select(method => method.Results),
        ];
        SchemaAnnotation[] annotations =
        [
            .. node.Annotations,
            .. node.Fields.SelectMany(field => field.Annotations),
            .. node.Enumerants.SelectMany(enumerant => enumerant.Annotations),
            .. node.Methods.SelectMany(method => method.Annotations),
        ];
        return [node.ScopeId, .. types.SelectMany(type => type.Parts).Select(type => type.TypeId), .. annotations.Select(use => use.Id)];
    }

    private SchemaFile Describe(Scope file) =>
        new(file.Id, file.Source.Name)
        {
            Imports =
            [
                .. file
                    .Syntax.Imports.DistinctBy(path => path.Value)
                    .OrderBy(path => path.Value, StringComparer.Ordinal)
                    .Select(path => new NestedName(path.Value, _files.Import(file, path).Id)),
            ],
            Uses = [.. file.Uses.OrderBy(use => (use.Start, use.End))],
        };
}
