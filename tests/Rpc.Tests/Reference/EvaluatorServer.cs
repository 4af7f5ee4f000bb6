using Wetware.Capnp;

namespace Wetware.Rpc.Tests.Reference;

internal sealed class EvaluatorServer : Evaluator.IServer, IDisposable
{
    private static readonly Func<double, double, double>[] s_builtIn = [(a, b) => a + b, (a, b) => a - b, (a, b) => a * b, (a, b) => a / b];
    private readonly List<MessageBuilder> _bodies = [];

    public async ValueTask EvaluateAsync(CallContext<Evaluator.EvaluateParams.Reader, Evaluator.EvaluateResults.Builder> call)
    {
        using var result = Result.Client.Serve(new Known(await ComputeAsync(call.Params.Term, [])));
        call.Results.SetResult(result);
    }

    public ValueTask DefineAsync(CallContext<Evaluator.DefineParams.Reader, Evaluator.DefineResults.Builder> call)
    {
        _bodies.Add(new MessageBuilder());
        var kept = _bodies[^1].InitRoot<Evaluator.DefineParams.Builder>();
        kept.SetBody(call.Params.Body);
        using var operation = Operation.Client.Serve(new Formula(arguments => ComputeAsync(kept.AsReader().Body, arguments)));
        call.Results.SetOperation(operation);
        return default;
    }

    public ValueTask BuiltInAsync(CallContext<Evaluator.BuiltInParams.Reader, Evaluator.BuiltInResults.Builder> call)
    {
        using var operation = Formula.Serve(s_builtIn[call.Params.Index]);
        call.Results.SetOperation(operation);
        return default;
    }

    public void Dispose() => _bodies.ForEach(static body => body.Dispose());

    private static async Task<double> ComputeAsync(Term.Reader term, double[] arguments)
    {
        if (term.Which != Term.Which.Application)
        {
            return term.Which switch
            {
                Term.Which.Number => term.Number,
                Term.Which.Argument => arguments[term.Argument],
                _ => await term.Earlier.Get().ThenAsync(static results => results.Number),
            };
        }

        var request = term.Application.Operation.ApplyRequest();
        var values = request.Params.InitArguments(term.Application.Terms.Count);
        for (var i = 0; i < values.Count; i++)
        {
            values[i] = await ComputeAsync(term.Application.Terms[i], arguments);
        }

        return await request.Send().ThenAsync(static results => results.Number);
    }

    private sealed class Known(double number) : Result.IServer
    {
        public ValueTask GetAsync(CallContext<Result.GetParams.Reader, Result.GetResults.Builder> call)
        {
            call.Results.Number = number;
            return default;
        }
    }
}
