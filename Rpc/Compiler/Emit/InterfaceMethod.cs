using Wetware.Compiler.Model;
using Wetware.Compiler.Naming;

namespace Wetware.Compiler.Emit;

/// <summary>A method that an interface offers: its own, or one of a base interface.</summary>
internal sealed record InterfaceMethod
{
    public required SchemaMethod Method { get; init; }

    /// <summary>The interface that declares it.</summary>
    public required Symbol Owner { get; init; }

    public required SchemaBrand ParamsBrand { get; init; }

    public required SchemaBrand ResultsBrand { get; init; }

    /// <summary>The name of the client's method that fills in and sends the request. The server's method has the suffix Async.</summary>
    public required string Name { get; init; }

    /// <summary>The name of the client's method that creates a request for the caller to fill in.</summary>
    public required string Request { get; init; }

    /// <summary>The name of the server's method.</summary>
    public required string Handler { get; init; }

    /// <summary>Whether the interface declares the method itself, rather than inheriting it.</summary>
    public required bool IsOwn { get; init; }

    /// <summary>
    /// The methods of an interface with their names. Base interfaces come first, so that a class which implements the interface never has
    /// two methods with one name.
    /// </summary>
    public static IReadOnlyList<InterfaceMethod> Of(SymbolTable symbols, Symbol symbol)
    {
        var taken = new NameSet([.. Reserved, .. symbol.TypeParameterNames]);
        var methods = new List<InterfaceMethod>();
        foreach (var (owner, brand) in Inheritance.Of(symbols, symbol))
        {
            Add(owner, brand, false);
        }

        Add(symbol, null, true);
        return methods;

        void Add(Symbol owner, SchemaBrand? brand, bool isOwn)
        {
            foreach (var method in owner.Node.Methods.OrderBy(m => m.CodeOrder))
            {
                var name = SymbolTable.NameOf(method.Name, method.Annotations);
                var generic = MethodGenerics.Of(symbol, method).Names.Any(stem => stem + "Reader" == name || stem + "Builder" == name);
                name = taken.Take(generic ? name + "_" : name, "Request", "Async");

                methods.Add(
                    new InterfaceMethod
                    {
                        Method = method,
                        Owner = owner,
                        ParamsBrand = BrandOf(method.ParamsId, method.ParamsBrand, brand),
                        ResultsBrand = BrandOf(method.ResultsId, method.ResultsBrand, brand),
                        Name = name,
                        Request = name + "Request",
                        Handler = name + "Async",
                        IsOwn = isOwn,
                    }
                );
            }
        }

        // A struct that a method declares has the method's own type parameters, which the brand (the type arguments of the reference) does
        // not contain.
        SchemaBrand BrandOf(ulong id, SchemaBrand own, SchemaBrand? outer)
        {
            var seen = outer is null ? own : outer.Substitute(own);
            var node = symbols[id].Node;
            return node.ScopeId != 0 || node.Parameters.Count == 0 || seen.Find(id) is not null
                ? seen
                : new SchemaBrand([.. seen.Scopes, new BrandScope(id, false, [.. node.Parameters.Select((_, i) => MethodParameter(i))])]);
        }
    }

    private static SchemaType MethodParameter(int index) =>
        new(TypeKind.AnyPointer) { Any = AnyKind.MethodParameter, ParameterIndex = index };

    // Names that generated members must avoid: those of the members of every client and server, and those of every C# type.
    private static readonly string[] Reserved =
    [
        "Client",
        "IServer",
        "Capability",
        "InterfaceId",
        "TypeId",
        "From",
        "Serve",
        "AddRef",
        "Dispose",
        "DispatchAsync",
        .. SymbolTable.ObjectMembers,
    ];
}
