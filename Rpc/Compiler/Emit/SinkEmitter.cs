using Wetware.Compiler.Naming;

namespace Wetware.Compiler.Emit;

/// <summary>Writes a static method of a client for each streaming method, which serves a sink and returns its items as a sequence.</summary>
internal sealed class SinkEmitter(CodeWriter code, SymbolTable symbols, Symbol symbol, IReadOnlyList<InterfaceMethod> methods)
{
    /// <param name="taken">The names of all other members of the client, which therefore keep them in a clash.</param>
    public void Emit(NameSet taken)
    {
        foreach (var method in methods.Where(static method => method.Method.IsStreaming))
        {
            Emit(method, taken.Take("Read" + method.Handler));
        }
    }

    private static string IdOf(InterfaceMethod method) => $"({method.Owner.FullName}.TypeId, {method.Method.Ordinal})";

    private void Emit(InterfaceMethod method, string name)
    {
        // A sink is a server, so it sees a method's own type parameters as AnyPointer.
        var parameters = new TypeNames(symbols, symbol, View.Pair).Reference(method.Method.ParamsId, method.ParamsBrand, View.Reader);
        var self = "Client" + TypeNames.ParameterList(symbol, View.Pair);
        var typeNames = new NameSet(symbol.TypeParameterNames);
        var (item, results, pipeline) = (typeNames.Take("TItem"), typeNames.Take("TResults"), typeNames.Take("TPipeline"));
        var signals = methods.Where(IsSignal).Select(IdOf);
        code.Summary(
            $"The calls of {method.Method.Name} to a new sink, as a sequence. start makes the call that passes the sink to the sender, and "
                + "select copies an item out of the parameters.\n"
                + "The sequence ends when that call has returned, and the sender has released the sink."
        );
        code.Open(
            $"public static global::System.Collections.Generic.IAsyncEnumerable<{item}> {name}<{item}, {results}, {pipeline}>("
                + $"global::System.Func<{self}, {Runtime.Rpc}.Answer<{results}, {pipeline}>> start, "
                + $"global::System.Func<{parameters}, {item}> select, {ClientEmitter.Cancellation})",
            $"where {results} : struct, {Runtime.IStructReader}<{results}>",
            $"where {pipeline} : struct, {Runtime.Rpc}.IPipeline<{pipeline}>"
        );
        code.Line($"var signals = new (ulong, ushort)[] {{{string.Concat(signals.Select(static id => $" {id},"))} }};");
        code.Line(
            $"return {Runtime.Rpc}.StreamSink.ReadAsync({IdOf(method)}, signals, "
                + "sink => start(new(sink)).Untyped, select, cancellationToken);"
        );
        code.Close();
    }

    /// <summary>Whether a call of the method carries nothing in either direction, so that a sink loses nothing by just answering it.</summary>
    private bool IsSignal(InterfaceMethod method) =>
        !method.Method.IsStreaming
        && symbols[method.Method.ParamsId].Node.Fields.Count == 0
        && symbols[method.Method.ResultsId].Node.Fields.Count == 0;
}
