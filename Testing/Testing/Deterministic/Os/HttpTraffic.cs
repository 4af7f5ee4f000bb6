using System.Globalization;
using System.Text;

namespace Wetware.Testing.Deterministic.Os;

/// <summary>Reads the first lines of the requests and responses that hosts send. It sees only HTTP/1 without TLS.</summary>
internal sealed class HttpTraffic
{
    private static readonly string[] s_routes = ["/v1/queues", "/v1/receipts", "/v1/keys", "/v1/locks", "/v1/machines", "/v1/transactions"];

    private readonly Dictionary<(string Host, int Status), int> _responses = [];

    public IEnumerable<ResponseCount> Responses =>
        _responses
            .Select(static one => new ResponseCount(one.Key.Host, one.Key.Status, one.Value))
            .OrderBy(static one => one.Host, StringComparer.Ordinal)
            .ThenBy(static one => one.Status);

    public void OnSent(Computer from, Computer to, ReadOnlySpan<byte> bytes)
    {
        if (bytes.StartsWith("HTTP/1."u8) && bytes.Length > 12 && int.TryParse(bytes[9..12], CultureInfo.InvariantCulture, out var status))
        {
            _responses[(from.Name, status)] = _responses.GetValueOrDefault((from.Name, status)) + 1;
        }
        else if (to.UsesWetware && !from.UsesWetware)
        {
            // A client of Wetware's HTTP API loads none of its code.
            var line = Encoding.ASCII.GetString(bytes[..Math.Max(0, bytes.IndexOf(" HTTP/1."u8))]);
            from.UsesWetware = Array.Exists(s_routes, route => line.Contains(route, StringComparison.Ordinal));
        }
    }
}
