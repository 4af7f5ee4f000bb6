using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;

namespace Wetware.Cli.Start;

/// <summary>
/// Exports the metrics of a meter. The OpenTelemetry SDK never frees a cumulative series, so the series of deleted queues and lost peers
/// would eventually use up its limit of series for each metric. When that happens, this class replaces the MeterProvider, which a backend
/// sees as a reset. Safe for concurrent use.
/// </summary>
internal sealed class MetricExport : IDisposable
{
    /// <summary>The most series of one metric. The SDK reserves memory for all of them.</summary>
    public const int SeriesMax = 2000;

    private const int IntervalMillisecondsDefault = 60_000;
    private const int TimeoutMillisecondsDefault = 30_000;

    private readonly Lock _lock = new();
    private readonly string _meter;
    private readonly ResourceBuilder _resource;
    private readonly OtlpVariables _variables;
    private MeterProvider? _provider;

    public MetricExport(string meter, ResourceBuilder resource, OtlpVariables variables)
    {
        (_meter, _resource, _variables) = (meter, resource, variables);
        _provider = Build();
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _provider?.Dispose();
            _provider = null;
        }
    }

    private MeterProvider Build()
    {
        var options = new OtlpExporterOptions();
        _variables.Apply(options);
        var reader = new PeriodicExportingMetricReader(
            new Exporter(options, this),
            _variables.IntervalMilliseconds ?? IntervalMillisecondsDefault,
            _variables.TimeoutMilliseconds ?? TimeoutMillisecondsDefault
        )
        {
            TemporalityPreference = _variables.Temporality,
        };
        return Sdk.CreateMeterProviderBuilder()
            .SetResourceBuilder(_resource)
            .AddMeter(_meter)
            .AddView("*", new MetricStreamConfiguration { CardinalityLimit = SeriesMax })
            .AddReader(reader)
            .Build();
    }

    private void Renew()
    {
        lock (_lock)
        {
            if (_provider is { } old)
            {
                old.Dispose();
                _provider = Build();
            }
        }
    }

    private sealed class Exporter(OtlpExporterOptions options, MetricExport owner) : OtlpMetricExporter(options)
    {
        private bool _isRenewing;

        public override ExportResult Export(in Batch<Metric> metrics)
        {
            foreach (var metric in metrics)
            {
                if (!_isRenewing && IsFullOfStaleSeries(metric))
                {
                    // Replace the provider on another thread, because disposing it waits for this export to return.
                    _isRenewing = true;
                    _ = Task.Run(owner.Renew);
                }
            }

            return base.Export(metrics);
        }

        private static bool IsFullOfStaleSeries(Metric metric)
        {
            var (live, overflows) = (0, false);
            foreach (ref readonly var point in metric.GetMetricPoints())
            {
                live++;
                foreach (var tag in point.Tags)
                {
                    overflows |= tag.Key == "otel.metric.overflow";
                }
            }

            return overflows && live < SeriesMax;
        }
    }
}
