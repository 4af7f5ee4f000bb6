using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Wetware.Client;
using Wetware.Host.Hosting;

namespace Wetware.Host.Tests.Declarations;

/// <summary>Wiring that can be right works with a warning, and fails the start only of a strict host.</summary>
[Simulated]
public sealed class StrictHostTests : IAsyncDisposable
{
    private readonly Copies _copies = new();
    private readonly Warnings _warnings = new();

    public async ValueTask DisposeAsync()
    {
        await _copies.DisposeAsync();
        _warnings.Dispose();
    }

    [Fact]
    public async Task A_machine_reads_scoped_options_and_a_front_end_shares_its_registration()
    {
        var node = await StartUnlessStrictAsync("takes the scoped service");
        Assert.Equal(5, await StepAsync(node));
        var frontEnd = await StartUnlessStrictAsync("needs a node");
        Assert.Equal(10, await StepAsync(frontEnd));
    }

    private static async Task<int> StepAsync(IHost host) =>
        await host.Services.GetRequiredService<IRemoteMachine<int, int, int>>().ExecuteAsync(5, Copies.Stop);

    private async Task<IHost> StartUnlessStrictAsync(string problem)
    {
        _copies.IsStrict = true;
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => _copies.StartAsync(Declare));
        Assert.Contains(problem, failure.Message, StringComparison.Ordinal);

        _copies.IsStrict = false;
        var host = await _copies.StartAsync(Declare);
        Assert.Contains(_warnings.Lines, line => line.Contains(problem, StringComparison.Ordinal));
        return host;
    }

    private void Declare(WetwareBuilder wetware) =>
        wetware.Services.AddSingleton<ILoggerFactory>(_warnings).AddWetwareMachine<Stepper>("m");

    private sealed class Total
    {
        public int Value { get; set; }
    }

    private sealed class Stepper(IOptionsSnapshot<Total> start) : JsonMachine<Total, int, int, int>
    {
        public override int Query(int query) => start.Value.Value + State.Value;

        protected override int Apply(int command) => State.Value += command;
    }
}
