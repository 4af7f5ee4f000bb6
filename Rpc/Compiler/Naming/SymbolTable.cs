using Wetware.Compiler.Model;
using Wetware.Compiler.Request;

namespace Wetware.Compiler.Naming;

/// <summary>
/// Assigns a C# name to every declaration. Names depend only on the declaration's own scope. So the code for a file matches the code for
/// another file that imports it, even though the compiler's output omits the unused declarations of imported files.
/// </summary>
internal sealed class SymbolTable
{
    // The members of every C# class, and those of the classes for structs and interfaces.
    public static readonly string[] ObjectMembers =
    [
        "Equals",
        "ReferenceEquals",
        "GetHashCode",
        "GetType",
        "ToString",
        "MemberwiseClone",
        "Finalize",
    ];
    private static readonly string[] StructMembers = ["Reader", "Builder", "Pipeline", "Which", "TypeId"];
    private static readonly string[] InterfaceMembers = ["Client", "IServer", "TypeId"];

    private readonly SchemaRequest _request;
    private readonly NamespaceRule _namespaces;
    private readonly Dictionary<ulong, Symbol> _symbols = [];
    private readonly Dictionary<ulong, (SchemaNode Interface, string Name)> _methodStructs = [];
    private readonly Dictionary<ulong, Dictionary<ulong, string>> _scopes = [];

    public SymbolTable(SchemaRequest request, NamespaceRule namespaces)
    {
        _request = request;
        _namespaces = namespaces;
        foreach (var node in request.Nodes.Values)
        {
            foreach (var method in node.Methods)
            {
                var name = NameOf(method.Name, method.Annotations);
                NameMethodStruct(node, method.ParamsId, name + "Params");
                NameMethodStruct(node, method.ResultsId, name + "Results");
            }
        }
    }

    /// <summary>The declaration with this id.</summary>
    /// <exception cref="RequestException">The request does not contain it.</exception>
    public Symbol this[ulong id] => _symbols.TryGetValue(id, out var symbol) ? symbol : _symbols[id] = Place(id, 0);

    /// <summary>
    /// Returns a nested declaration, and checks that it really belongs to this scope. So no declaration can contain itself.
    /// </summary>
    /// <exception cref="RequestException">It belongs to another scope.</exception>
    public Symbol Inside(ulong id, Symbol? scope)
    {
        var symbol = this[id];
        return ReferenceEquals(symbol.Parent, scope)
            ? symbol
            : throw new RequestException($"{symbol.Node.DisplayName} is listed in a scope that is not its own");
    }

    /// <summary>The C# name from the <c>name</c> annotation, or else the name in the schema converted to PascalCase.</summary>
    public static string NameOf(string name, IReadOnlyList<SchemaAnnotation> annotations)
    {
        foreach (var annotation in annotations)
        {
            if (annotation.Id == WellKnownIds.CSharpName)
            {
                var wanted = System.Text.Encoding.UTF8.GetString(annotation.Value.Bytes ?? []);
                return Identifiers.IsIdentifier(wanted)
                    ? wanted
                    : throw new RequestException($"'{name}' is annotated with the C# name '{wanted}', which is not an identifier");
            }
        }

        return Identifiers.Pascal(name);
    }

    /// <summary>The namespace of a file's declarations.</summary>
    public string NamespaceOf(SchemaNode file) => _namespaces.For(file);

    /// <summary>The class that contains a file's constants.</summary>
    public string ConstantsOf(SchemaNode file)
    {
        var taken = new NameSet(NamesIn(file).Values);
        return taken.Take(Identifiers.NamespaceOf(file.DisplayName) + "Constants");
    }

    /// <summary>The declaration with this id; null if the request does not contain it.</summary>
    public SchemaNode? FindNode(ulong id) => _request.Nodes.GetValueOrDefault(id);

    private void NameMethodStruct(SchemaNode owner, ulong id, string name)
    {
        if (_request.Nodes.TryGetValue(id, out var node) && node.ScopeId == 0 && node.Kind == NodeKind.Struct)
        {
            _methodStructs.TryAdd(id, (owner, name));
        }
    }

    private Symbol Place(ulong id, int depth)
    {
        if (!_request.Nodes.TryGetValue(id, out var node))
        {
            throw new RequestException($"the request refers to @0x{id:x} but does not contain it");
        }

        if (depth > 64)
        {
            throw new RequestException($"{node.DisplayName} is nested more than 64 deep");
        }

        var parentId = _methodStructs.TryGetValue(id, out var method) ? method.Interface.Id : node.ScopeId;
        if (!_request.Nodes.TryGetValue(parentId, out var scope))
        {
            throw new RequestException($"{node.DisplayName} belongs to a scope that the request does not contain");
        }

        var parent =
            scope.Kind == NodeKind.File ? null
            : _symbols.TryGetValue(parentId, out var known) ? known
            : _symbols[parentId] = Place(parentId, depth + 1);
        var file = parent?.File ?? scope;
        return new Symbol
        {
            Node = node,
            Parent = parent,
            File = file,
            Namespace = parent?.Namespace ?? _namespaces.For(file),
            Name = NamesIn(scope).TryGetValue(id, out var name) ? name : Identifiers.Pascal(node.Name),
            Parameters = ParametersOf(node, parent),
        };
    }

    private static List<GenericParameter> ParametersOf(SchemaNode node, Symbol? parent)
    {
        var all = new List<GenericParameter>(parent?.Parameters ?? []);
        var names = new NameSet(parent?.TypeParameterNames ?? []);
        for (var i = 0; i < node.Parameters.Count; i++)
        {
            var ofInterface = node.Kind == NodeKind.Interface || node.ScopeId == 0;
            all.Add(new GenericParameter(node.Id, i, names.TakeTypeParameter(node.Parameters[i]), ofInterface));
        }

        return all;
    }

    /// <summary>
    /// Names the declarations in a scope: first the nested declarations in the order of the schema's text, then the structs of methods,
    /// then the groups. In a clash, the earlier one keeps its name.
    /// </summary>
    private Dictionary<ulong, string> NamesIn(SchemaNode scope)
    {
        if (_scopes.TryGetValue(scope.Id, out var names))
        {
            return names;
        }

        names = _scopes[scope.Id] = [];
        var taken = new NameSet(
            scope.Kind == NodeKind.File ? [] : [.. ObjectMembers, .. StructMembers, .. InterfaceMembers, OwnName(scope)]
        );
        foreach (var nested in scope.Nested)
        {
            var node = FindNode(nested.Id);
            var name = NameOf(nested.Name, node?.Annotations ?? []);

            // A class cannot have the name of one of its members, and the constants of a file are members of a class.
            var members = node?.Kind switch
            {
                NodeKind.Struct => StructMembers,
                NodeKind.Interface => InterfaceMembers,
                NodeKind.Const => ObjectMembers,
                _ => [],
            };
            names[nested.Id] = taken.Take(members.Contains(name) ? name + "_" : name);
        }

        foreach (var method in scope.Methods)
        {
            foreach (var id in (ReadOnlySpan<ulong>)[method.ParamsId, method.ResultsId])
            {
                if (_methodStructs.TryGetValue(id, out var owned) && owned.Interface.Id == scope.Id)
                {
                    names[id] = taken.Take(owned.Name);
                }
            }
        }

        foreach (var field in scope.Fields)
        {
            if (field.IsGroup)
            {
                names[field.GroupId] = taken.Take(NameOf(field.Name, field.Annotations));
            }
        }

        return names;
    }

    // A C# type must not contain a type with its own name.
    private string OwnName(SchemaNode scope) => this[scope.Id].Name;
}
