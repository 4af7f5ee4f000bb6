using Wetware.Compiler.Model;
using Wetware.Compiler.Naming;

namespace Wetware.Compiler.Emit;

/// <summary>The C# type parameters of a method: a reader type and a builder type for each of its type parameters in the schema.</summary>
internal sealed record MethodGenerics(IReadOnlyList<string> Names, string List, IReadOnlyList<string> Constraints)
{
    public static MethodGenerics Of(Symbol owner, SchemaMethod method)
    {
        var names = method.ImplicitParameters.Select(new NameSet(owner.TypeParameterNames).TakeTypeParameter).ToArray();
        var all = names.SelectMany(_ => new[] { View.Reader, View.Builder }, (name, side) => (Name: name + side, Side: side)).ToArray();
        return new(names, TypeNames.List(all.Select(one => one.Name)), [.. all.Select(one => TypeNames.Constraint(one.Name, one.Side))]);
    }
}
