namespace Wetware.Rpc.Tests.Reference;

/// <summary>An operation of the calculator.</summary>
internal sealed class Formula(Func<double[], Task<double>> compute) : Operation.IServer
{
    public static Operation.Client Serve(Func<double, double, double> binary) =>
        Operation.Client.Serve(new Formula(x => Task.FromResult(binary(x[0], x[1]))));

    public async ValueTask ApplyAsync(CallContext<Operation.ApplyParams.Reader, Operation.ApplyResults.Builder> call)
    {
        var number = await compute(call.Params.Arguments.ToArray());
        call.Results.Number = number;
    }
}
