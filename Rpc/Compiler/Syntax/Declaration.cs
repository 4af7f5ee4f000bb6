namespace Wetware.Compiler.Syntax;

/// <summary>A declaration as it is written. Only the parser changes it.</summary>
internal sealed class Declaration(DeclarationKind kind, int start)
{
    public DeclarationKind Kind { get; set; } = kind;

    public int Start { get; } = start;

    public int End { get; set; }

    /// <summary>Empty for a file, an unnamed union and a list of parameters.</summary>
    public string Name { get; set; } = "";

    public int NameStart { get; set; } = start;

    /// <summary>The number after '@': an id, or the ordinal of a member. Null if there is none.</summary>
    public ulong? Number { get; set; }

    public int NumberStart { get; set; } = start;

    public string? Doc { get; set; }

    public IReadOnlyList<string> TypeParameters { get; set; } = [];

    /// <summary>The type, the target of an alias, or the struct that a method names instead of a list of parameters.</summary>
    public Expression? Type { get; set; }

    public Expression? Value { get; set; }

    public IReadOnlyList<Expression> Superclasses { get; set; } = [];

    /// <summary>
    /// For the declaration of an annotation: one bit for each kind of declaration to which the annotation may be applied.
    /// </summary>
    public int Targets { get; set; }

    public List<Expression> Annotations { get; } = [];

    /// <summary>The declarations inside. A method has two: its parameters and its results.</summary>
    public List<Declaration> Members { get; } = [];

    public bool IsType => Kind is DeclarationKind.Struct or DeclarationKind.Enum or DeclarationKind.Interface;

    /// <summary>The imports that the generated code depends on. Imports that appear only in values are left out.</summary>
    public IEnumerable<Expression> Imports =>
        Superclasses
            .Concat(Annotations.Select(use => use.Head))
            .Append(Kind == DeclarationKind.Annotation ? null : Type)
            .SelectMany(expression => expression?.Imports ?? [])
            .Concat(Members.SelectMany(member => member.Imports));
}
