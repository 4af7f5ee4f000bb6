using Wetware.Compiler.Naming;

namespace Wetware.Compiler.Emit;

/// <summary>Writes the C# interface <c>IServer</c>, which a class implements to serve an interface of the schema.</summary>
internal sealed class ServerEmitter(CodeWriter code, SymbolTable symbols, Symbol symbol, IReadOnlyList<InterfaceMethod> methods)
{
    private const string ValueTask = "global::System.Threading.Tasks.ValueTask";

    public void Emit()
    {
        // A server does not know the caller's type arguments for a method's own type parameters, so it sees them as AnyPointer.
        var types = new TypeNames(symbols, symbol, View.Pair);
        var self = "IServer" + TypeNames.ParameterList(symbol, View.Pair);
        var above = Inheritance.Of(symbols, symbol);
        var bases = above.Select(a => ServerOf(types, a.Interface, a.Brand)).Append(Runtime.Rpc + ".ICapabilityServer");
        code.Blank();
        code.Summary($"Implement this to serve {symbol.Name}. Calls of methods that are not implemented fail as unimplemented.");
        code.Open($"public interface {self} : {string.Join(", ", bases)}", TypeNames.Constraints(symbol, View.Pair));
        foreach (var method in methods)
        {
            if (method.IsOwn)
            {
                code.Member(
                    $"Answers {method.Method.Name}.",
                    $"{ValueTask} {method.Handler}({ContextOf(types, method)} call) => call.UnimplementedAsync();",
                    method.Method.Doc
                );
            }
        }

        code.Open(
            $"{ValueTask} {Runtime.Rpc}.ICapabilityServer.DispatchAsync("
                + $"ulong interfaceId, ushort methodId, {Runtime.Rpc}.CallContext call) => interfaceId switch"
        );
        code.Line("TypeId => DispatchAsync(this, methodId, call),");
        foreach (var (super, brand) in above)
        {
            code.Line($"{super.FullName}.TypeId => {ServerOf(types, super, brand)}.DispatchAsync(this, methodId, call),");
        }

        code.Line("_ => call.UnimplementedAsync(),");
        code.Close("};");
        code.Blank();
        code.Summary("Passes a call of one of this interface's own methods to the server.");
        code.Open($"static {ValueTask} DispatchAsync({self} server, ushort methodId, {Runtime.Rpc}.CallContext call) => methodId switch");
        foreach (var method in methods)
        {
            if (method.IsOwn)
            {
                code.Line($"{method.Method.Ordinal} => server.{method.Handler}(new(call)),");
            }
        }

        code.Line("_ => call.UnimplementedAsync(),");
        code.Close("};");
        code.Close();
    }

    private static string ServerOf(TypeNames types, Symbol symbol, Model.SchemaBrand brand) =>
        $"{symbol.FullName}.IServer{types.Arguments(symbol, brand, View.Pair)}";

    private static string ContextOf(TypeNames types, InterfaceMethod method)
    {
        var parameters = types.Reference(method.Method.ParamsId, method.ParamsBrand, View.Reader);
        var results = method.Method.IsStreaming
            ? Runtime.StreamResultBuilder
            : types.Reference(method.Method.ResultsId, method.ResultsBrand, View.Builder);
        return $"{Runtime.Rpc}.CallContext<{parameters}, {results}>";
    }
}
