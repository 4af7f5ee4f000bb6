using Wetware.Compiler.Model;

namespace Wetware.Compiler.Naming;

/// <summary>A declaration with its C# name.</summary>
internal sealed class Symbol
{
    public required SchemaNode Node { get; init; }

    /// <summary>The enclosing declaration; null at the top level of a file.</summary>
    public required Symbol? Parent { get; init; }

    /// <summary>The file that declares it.</summary>
    public required SchemaNode File { get; init; }

    public required string Namespace { get; init; }

    /// <summary>The C# identifier.</summary>
    public required string Name { get; init; }

    /// <summary>The type parameters in scope, outermost first.</summary>
    public required IReadOnlyList<GenericParameter> Parameters { get; init; }

    /// <summary>The fully qualified name.</summary>
    public string FullName => Parent is null ? $"global::{Namespace}.{Name}" : $"{Parent.FullName}.{Name}";

    /// <summary>All names that C# type parameters can have here. No member may have one of them.</summary>
    public IEnumerable<string> TypeParameterNames => Parameters.SelectMany(p => (string[])[p.Name, p.Name + "Reader", p.Name + "Builder"]);
}
