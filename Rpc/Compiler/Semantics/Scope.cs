using Wetware.Compiler.Model;
using Wetware.Compiler.Syntax;

namespace Wetware.Compiler.Semantics;

/// <summary>A file, or a declaration that can be referred to by name.</summary>
internal sealed class Scope
{
    public Scope(SourceText source, Declaration syntax, Scope? parent, ulong id)
    {
        (Source, Syntax, Parent, Id) = (source, syntax, parent, id);
        DisplayName = parent is null ? source.Name : $"{parent.DisplayName}{(parent.Parent is null ? ':' : '.')}{syntax.Name}";
        Brand = parent?.Brand ?? SchemaBrand.None;
        Brand = syntax.TypeParameters.Count == 0 ? Brand : new([new(id, true, []), .. Brand.Scopes]);
        foreach (var member in syntax.Members)
        {
            if (member.IsType || member.Kind is DeclarationKind.Const or DeclarationKind.Annotation or DeclarationKind.Using)
            {
                Members.TryAdd(member.Name, new Scope(source, member, this, member.Number ?? Ids.OfChild(id, member.Name)));
            }
        }
    }

    public SourceText Source { get; }

    public Declaration Syntax { get; }

    public Scope? Parent { get; }

    public Scope File => Parent?.File ?? this;

    public ulong Id { get; }

    public string DisplayName { get; }

    /// <summary>The type arguments for references from inside the declaration: each type parameter stands for itself.</summary>
    public SchemaBrand Brand { get; }

    public OrderedDictionary<string, Scope> Members { get; } = [];

    public bool IsAlias => Syntax.Kind == DeclarationKind.Using;

    /// <summary>For a file: the names in its text that have been resolved.</summary>
    public HashSet<NameUse> Uses { get; } = [];

    public CompileException Error(Expression at, string message) => Source.Error(at.Start, message);

    public CompileException Error(Declaration at, string message) => Source.Error(at.NameStart, message);
}
