using Wetware.Compiler.Model;
using Wetware.Compiler.Naming;

namespace Wetware.Compiler.Emit;

/// <summary>Writes the client of an interface.</summary>
internal sealed class ClientEmitter(CodeWriter code, SymbolTable symbols, Symbol symbol, IReadOnlyList<InterfaceMethod> methods)
{
    public const string Cancellation = "global::System.Threading.CancellationToken cancellationToken = default";

    public void Emit()
    {
        var self = "Client" + TypeNames.ParameterList(symbol, View.Pair);
        code.Blank();
        code.Summary($"Calls {symbol.Name}. Owns its reference, unless that is borrowed. Dispose it when done.");
        code.Open(
            $"public readonly struct {self} : {Runtime.Rpc}.ICapabilityClient<{self}>, "
                + $"{Runtime.IPointerReader}<{self}>, {Runtime.IPointerBuilder}<{self}>",
            TypeNames.Constraints(symbol, View.Pair)
        );
        code.Member("Views a reference as this interface.", $"public Client({Runtime.Capability} capability) => Capability = capability;");
        code.Member("The id of the interface.", "public static ulong InterfaceId => TypeId;");
        code.Member("The reference that the calls use.", $"public {Runtime.Capability} Capability {{ get; }}");
        code.Member(
            "Views a reference as this interface.",
            $"public static {self} From({Runtime.Capability} capability) => new(capability);"
        );
        code.Member(
            "Creates a client of a local object. The object is disposed with its last reference.",
            $"public static {self} Serve(IServer{TypeNames.ParameterList(symbol, View.Pair)} server) "
                + $"=> new({Runtime.Capability}.Serve(server));"
        );
        var taken = new NameSet(methods.SelectMany(m => (string[])[m.Name, m.Request, m.Handler]));
        EmitSuperclasses(taken);
        foreach (var method in methods)
        {
            EmitMethod(method);
        }

        new SinkEmitter(code, symbols, symbol, methods).Emit(taken);
        code.Member(
            "Creates another reference to the same object, which must be disposed separately.",
            $"public {self} AddRef() => new(Capability.AddRef());"
        );
        code.Member("Releases the reference.", "public void Dispose() => Capability.Dispose();");
        code.Line(
            $"static {self} {Runtime.IPointerReader}<{self}>.Read({Runtime.AnyReader} pointer) "
                + $"=> new({Runtime.Capability}.Read(pointer));"
        );
        code.Blank();
        code.Line(
            $"static {self} {Runtime.IPointerBuilder}<{self}>.Get({Runtime.AnyBuilder} pointer) "
                + $"=> new({Runtime.Capability}.Read(pointer.AsReader()));"
        );
        code.Close();
    }

    private void EmitSuperclasses(NameSet taken)
    {
        var types = new TypeNames(symbols, symbol, View.Pair);
        foreach (var (above, brand) in Inheritance.Of(symbols, symbol))
        {
            var type = types.Reference(above.Node.Id, brand, View.Pair);
            code.Member(
                $"The same reference as {above.Name}, a base interface.",
                $"public {type} {taken.Take("As" + above.Name)}() => new(Capability);"
            );
        }
    }

    private void EmitMethod(InterfaceMethod method)
    {
        var generic = MethodGenerics.Of(symbol, method.Method);
        var types = new TypeNames(symbols, symbol, View.Pair) { MethodParameters = generic.Names };
        var parameters = types.Reference(method.Method.ParamsId, method.ParamsBrand, View.Builder);
        var owner = method.IsOwn ? "TypeId" : method.Owner.FullName + ".TypeId";
        string request,
            answer;
        if (method.Method.IsStreaming)
        {
            request = $"{Runtime.Rpc}.StreamRequest<{parameters}>";
            answer = "global::System.Threading.Tasks.ValueTask";
        }
        else
        {
            var results = types.Reference(method.Method.ResultsId, method.ResultsBrand, View.Reader);
            var resultSymbol = symbols[method.Method.ResultsId];
            var pipeline = PipelineEmitter.IsWanted(symbols, resultSymbol)
                ? $"{resultSymbol.FullName}.Pipeline{types.Arguments(resultSymbol, method.ResultsBrand, View.Reader)}"
                : Runtime.Rpc + ".NoPipeline";
            request = $"{Runtime.Rpc}.Request<{parameters}, {results}, {pipeline}>";
            answer = $"{Runtime.Rpc}.Answer<{results}, {pipeline}>";
        }

        code.Summary($"Starts a request of {method.Method.Name}. Fill it in and send it.", method.Method.Doc);
        code.Method(
            $"public {request} {method.Request}{generic.List}()",
            generic.Constraints,
            $"new(Capability.NewRequest({owner}, {method.Method.Ordinal}))"
        );
        EmitShortForm(method, generic, types, answer);
    }

    // Writes a shorthand method, which takes the parameters as arguments and sends the request, unless a parameter is a list, a struct or
    // an AnyPointer, or the method takes a named struct in place of a parameter list.
    private void EmitShortForm(InterfaceMethod method, MethodGenerics generic, TypeNames types, string answer)
    {
        var parameters = symbols[method.Method.ParamsId];
        if (parameters.Node.ScopeId != 0 || parameters.Node.Fields.Any(f => f.IsGroup || !IsSimple(f.Type)))
        {
            return;
        }

        var members = StructMembers.Of(parameters);
        var names = new NameSet(["request", "cancellationToken"]);
        var list = new List<string>();
        var fill = new List<string>();
        foreach (var member in members)
        {
            if (member.Field.Type.Kind == TypeKind.Void)
            {
                continue;
            }

            var name = Identifiers.Escape(names.Take(Identifiers.Camel(member.Name).TrimStart('@')));
            var type = method.ParamsBrand.Substitute(member.Field.Type);
            list.Add($"{ParameterType(types, type)} {name}");
            fill.Add(type.IsPointer ? $"request.Params.{member.Set}({name});" : $"request.Params.{member.Name} = {name};");
        }

        var streaming = method.Method.IsStreaming;
        list.Add(Cancellation);
        var send = streaming ? "SendAsync(cancellationToken)" : "Send(cancellationToken)";
        var head = $"public {answer} {(streaming ? method.Handler : method.Name)}{generic.List}({string.Join(", ", list)})";
        code.Summary($"Calls {method.Method.Name}.", method.Method.Doc);
        if (fill.Count == 0)
        {
            code.Method(head, generic.Constraints, $"{method.Request}{generic.List}().{send}");
            return;
        }

        code.Open(head, generic.Constraints);
        code.Line($"var request = {method.Request}{generic.List}();");
        foreach (var line in fill)
        {
            code.Line(line);
        }

        code.Line($"return request.{send};");
        code.Close();
    }

    private static bool IsSimple(SchemaType type) => type.Kind is not (TypeKind.List or TypeKind.Struct or TypeKind.AnyPointer);

    private static string ParameterType(TypeNames types, SchemaType type) =>
        type.Kind switch
        {
            TypeKind.Text => "global::System.ReadOnlySpan<char>",
            TypeKind.Data => "global::System.ReadOnlySpan<byte>",
            TypeKind.Interface => types.Reader(type),
            _ => types.Scalar(type),
        };
}
