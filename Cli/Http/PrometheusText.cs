using System.Globalization;
using System.Text;
using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace Wetware.Cli.Http;

/// <summary>
/// Prometheus' text format 0.0.4. Names follow OpenTelemetry's "Prometheus and OpenMetrics Compatibility".
/// </summary>
internal static class PrometheusText
{
    public const string MediaType = "text/plain; version=0.0.4; charset=utf-8";

    public static string Format(in Batch<Metric> metrics)
    {
        var text = new StringBuilder();
        foreach (var metric in metrics)
        {
            var type = metric.MetricType switch
            {
                MetricType.Histogram => "histogram",
                MetricType.LongSum or MetricType.DoubleSum => "counter",
                _ => "gauge",
            };
            var name = Name(metric.Name, metric.Unit, type == "counter");
            text.Append(CultureInfo.InvariantCulture, $"# HELP {name} {Escape(metric.Description)}\n# TYPE {name} {type}\n");
            foreach (ref readonly var point in metric.GetMetricPoints())
            {
                Append(text, name, metric.MetricType, point);
            }
        }

        return text.ToString();
    }

    /// <summary>The name of an instrument in Prometheus.</summary>
    public static string Name(string instrument, string unit, bool isCounter)
    {
        var (name, suffix) = (
            Identifier(instrument),
            unit switch
            {
                "s" => "_seconds",
                "By" => "_bytes",
                _ => "",
            }
        );
        // Prometheus reserves the suffix "_count" for histograms, so a gauge gets "_current" instead.
        name = !isCounter && name.EndsWith("_count", StringComparison.Ordinal) ? name[..^"count".Length] + "current" : name;
        return name + (name.EndsWith(suffix, StringComparison.Ordinal) ? "" : suffix) + (isCounter ? "_total" : "");
    }

    private static void Append(StringBuilder text, string name, MetricType type, in MetricPoint point)
    {
        var labels = new List<string>();
        foreach (var (key, value) in point.Tags)
        {
            var escaped = Escape(Convert.ToString(value, CultureInfo.InvariantCulture) ?? "");
            labels.Add($"{Identifier(key)}=\"{escaped.Replace("\"", "\\\"", StringComparison.Ordinal)}\"");
        }

        if (type != MetricType.Histogram)
        {
            Sample(text, name, labels, Value(type, point));
            return;
        }

        var count = 0L;
        foreach (var bucket in point.GetHistogramBuckets())
        {
            count += bucket.BucketCount;
            Sample(text, name + "_bucket", [.. labels, $"le=\"{Number(bucket.ExplicitBound)}\""], count);
        }

        Sample(text, name + "_sum", labels, point.GetHistogramSum());
        Sample(text, name + "_count", labels, point.GetHistogramCount());
    }

    private static double Value(MetricType type, in MetricPoint point) =>
        type switch
        {
            MetricType.LongSum or MetricType.LongSumNonMonotonic => point.GetSumLong(),
            MetricType.LongGauge => point.GetGaugeLastValueLong(),
            MetricType.DoubleGauge => point.GetGaugeLastValueDouble(),
            _ => point.GetSumDouble(),
        };

    private static void Sample(StringBuilder text, string name, List<string> labels, double value) =>
        text.Append(name).Append(labels.Count > 0 ? $"{{{string.Join(',', labels)}}} " : " ").Append(Number(value)).Append('\n');

    private static string Number(double value) => double.IsPositiveInfinity(value) ? "+Inf" : value.ToString(CultureInfo.InvariantCulture);

    private static string Identifier(string name) => string.Concat(name.Select(static c => char.IsAsciiLetterOrDigit(c) ? c : '_'));

    private static string Escape(string text) =>
        text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal);
}
