using OpenTelemetry;
using OpenTelemetry.Metrics;
using Wetware.Core;

namespace Wetware.Cli.Http;

/// <summary>Collects the metrics of the process, and reads them at each scrape. Safe for concurrent use.</summary>
internal sealed class PrometheusMetrics : IDisposable
{
    private readonly Exporter _exporter = new();
    private readonly SemaphoreSlim _mutex = new(1);
    private readonly BaseExportingMetricReader _reader;
    private readonly MeterProvider _provider;

    public PrometheusMetrics()
    {
        _reader = new BaseExportingMetricReader(_exporter);
        _provider = Sdk.CreateMeterProviderBuilder().AddMeter(WetwareTelemetry.Name, "System.Runtime").AddReader(_reader).Build();
    }

    /// <summary>Returns all metrics in Prometheus' text format.</summary>
    public async Task<string> ScrapeAsync(CancellationToken cancellationToken)
    {
        // Reading the gauges blocks a thread for a moment. So one scrape runs at a time, and the others wait asynchronously.
        await _mutex.WaitAsync(cancellationToken);
        try
        {
            return _reader.Collect() ? _exporter.Text : throw new WetwareException("metrics are turned off by OTEL_SDK_DISABLED");
        }
        finally
        {
            _mutex.Release();
        }
    }

    public void Dispose()
    {
        _provider.Dispose();
        _reader.Dispose();
        _exporter.Dispose();
        _mutex.Dispose();
    }

    private sealed class Exporter : BaseExporter<Metric>
    {
        public string Text { get; private set; } = "";

        public override ExportResult Export(in Batch<Metric> batch)
        {
            Text = PrometheusText.Format(batch);
            return ExportResult.Success;
        }
    }
}
