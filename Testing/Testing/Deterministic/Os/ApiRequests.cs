using System.Text;

namespace Wetware.Testing.Deterministic.Os;

/// <summary>Recognizes the clients of Wetware's HTTP API, which load none of its code.</summary>
internal static class ApiRequests
{
    private static readonly string[] s_routes = ["/v1/queues", "/v1/receipts", "/v1/keys", "/v1/locks", "/v1/machines", "/v1/transactions"];

    /// <summary>Whether the bytes start with the line of such a request, in HTTP/1.1 without TLS.</summary>
    public static bool StartIn(ReadOnlySpan<byte> bytes)
    {
        var line = Encoding.ASCII.GetString(bytes[..Math.Max(0, bytes.IndexOf(" HTTP/1."u8))]);
        return Array.Exists(s_routes, route => line.Contains(route, StringComparison.Ordinal));
    }
}
