using System.Globalization;
using System.Net;
using Wetware.Rpc.Transport;

namespace Wetware.Rpc.Tests.Reference;

/// <summary>The unchanged calculator sample of the C++ implementation, both ways. CAPNP_SAMPLES names its folder, c++/samples.</summary>
public sealed class CalculatorTests
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Its_client_passes_all_scenarios_with_our_server()
    {
        var client = await BuildAsync("calculator-client.c++");
        using var listener = RpcListener.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        using var server = Capability.Serve(new EvaluatorServer());
        _ = listener.ServeAsync(new() { Bootstrap = server });
        var output = await Programs.RunAsync(client, [$"{listener.EndPoint}"]).WaitAsync(s_patience);
        Assert.Equal(5, output.AsSpan().Count("PASS"));
    }

    [Fact]
    public async Task Its_server_takes_literals_operators_earlier_results_definitions_and_callbacks_in_one_pipeline()
    {
        using var server = Programs.Start(await BuildAsync("calculator-server.c++"), ["127.0.0.1"]);
        try
        {
            var port = int.Parse([.. (await server.StandardOutput.ReadLineAsync())!.Where(char.IsDigit)], CultureInfo.InvariantCulture);
            await using var connection = RpcConnection.Start(await Transports.ConnectAsync(new IPEndPoint(IPAddress.Loopback, port)));
            using var evaluator = connection.Bootstrap<Evaluator.Client>();
            using var minus = evaluator.BuiltIn(1);
            using var power = Formula.Serve(Math.Pow);
            var first = evaluator.EvaluateRequest();
            var three = Apply(first.Params.InitTerm(), minus.Pipeline.Operation, 10);
            three.Number = 3;
            using var difference = first.Send();

            var definition = evaluator.DefineRequest();
            definition.Params.Arity = 2;
            var exponent = Apply(definition.Params.InitBody(), power, 2);
            exponent.Argument = 1;
            using var defined = definition.Send();

            var last = evaluator.EvaluateRequest();
            Apply(last.Params.InitTerm(), defined.Pipeline.Operation, 0).SetEarlier(difference.Pipeline.Result);
            using var result = last.Send();
            Assert.Equal(128, await result.Pipeline.Result.Get().ThenAsync(static results => results.Number).WaitAsync(s_patience));
        }
        finally
        {
            server.Kill();
        }
    }

    /// <returns>The second operand.</returns>
    private static Term.Builder Apply(Term.Builder term, Operation.Client operation, double number)
    {
        var application = term.InitApplication();
        application.SetOperation(operation);
        var terms = application.InitTerms(2);
        var left = terms[0];
        left.Number = number;
        return terms[1];
    }

    private static Task<string> BuildAsync(string program)
    {
        var samples = Environment.GetEnvironmentVariable("CAPNP_SAMPLES") ?? "";
        Assert.SkipWhen(samples.Length == 0, "CAPNP_SAMPLES does not name the samples of the C++ implementation");
        return CppPeer.BuildAsync(Path.Combine(samples, program), Path.GetFullPath(Path.Combine(samples, "calculator.capnp")));
    }
}
