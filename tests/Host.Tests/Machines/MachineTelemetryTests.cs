using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Wetware.Client;
using Wetware.Core;
using Wetware.Testing;

namespace Wetware.Host.Tests.Machines;

/// <summary>The metrics and spans of a machine. A listener affects the whole process.</summary>
[CollectionDefinition(nameof(MachineTelemetryTests), DisableParallelization = true)]
[Collection(nameof(MachineTelemetryTests))]
public sealed class MachineTelemetryTests : IAsyncDisposable
{
    private readonly TestCluster _cluster = new(WetwareOptions.Default with { RaftTick = TimeSpan.FromMilliseconds(20) });

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private WetwareSession Session => _cluster[0].Session;

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Commands_and_stops_are_counted_and_each_call_has_a_span()
    {
        const string Name = "watched";
        var (sums, spans) = (new ConcurrentDictionary<string, double>(StringComparer.Ordinal), new ConcurrentQueue<Activity>());
        using var meters = new MeterListener();
        meters.InstrumentPublished = static (instrument, listener) =>
        {
            if (instrument.Name.StartsWith("wetware.machine.", StringComparison.Ordinal))
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        meters.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Add(instrument, value, tags));
        meters.SetMeasurementEventCallback<double>((instrument, value, tags, _) => Add(instrument, value, tags));
        meters.Start();
        await _cluster.StartNodeAsync(
            0,
            _cluster.Options(0) with
            {
                Machines = [new(Name, static () => new ScriptedMachine { Throws = true })],
            }
        );
        using (var traces = new ActivityListener())
        {
            traces.ShouldListenTo = static source => source.Name == WetwareTelemetry.Name;
            traces.Sample = static (ref span) =>
                span.Name == $"execute {Name}" ? ActivitySamplingResult.AllData : ActivitySamplingResult.None;
            traces.ActivityStopped = spans.Enqueue;
            ActivitySource.AddActivityListener(traces);
            await Session.DoAsync("add 1", Name);
            await Assert.ThrowsAsync<WetwareException>(() => Session.DoAsync("nonsense", Name));
        }

        Assert.Equal(
            [(ActivityKind.Client, Name, null), (ActivityKind.Client, Name, "invalid")],
            spans
                .Where(static span => span.OperationName == $"execute {Name}")
                .Select(static span =>
                    (span.Kind, span.GetTagItem("wetware.machine.name") as string, span.GetTagItem("error.type") as string)
                )
        );

        await _cluster.UntilAsync(0, _ => sums.GetValueOrDefault("wetware.machine.commands") == 2);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(Limit);
        var poison = Session.Machines.Get(Name).ExecuteAsync("poison"u8, patience.Token).AsTask();
        await _cluster.UntilAsync(0, _ => sums["wetware.machine.stops"] == 1);
        await patience.CancelAsync();
        await Assert.ThrowsAnyAsync<Exception>(() => poison);
        Assert.True(sums["wetware.machine.busy.time"] > 0);

        void Add(Instrument instrument, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
        {
            if (tags is [{ Key: "wetware.machine.name", Value: Name }])
            {
                sums.AddOrUpdate(instrument.Name, value, (_, sum) => sum + value);
            }
        }
    }
}
