using System.Net;
using Microsoft.AspNetCore.Connections;

namespace Wetware.Cli.Http;

/// <summary>Closes the connections of an address that has too many.</summary>
internal sealed class AddressLimiter(ConnectionDelegate next)
{
    /// <summary>Invariant: contains only addresses with connections.</summary>
    private readonly Dictionary<string, int> _open = [];
    private readonly Lock _lock = new();

    public async Task ServeAsync(ConnectionContext connection)
    {
        var address = ((IPEndPoint)connection.RemoteEndPoint!).Address;
        var bytes = (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).GetAddressBytes();
        // One machine has a whole IPv6 network of 64 bits.
        var source = Convert.ToHexString(bytes, 0, Math.Min(bytes.Length, 8));
        try
        {
            if (Count(source, 1) <= HttpLimits.ConnectionsPerAddressMax)
            {
                await next(connection);
            }
        }
        finally
        {
            Count(source, -1);
        }
    }

    private int Count(string source, int change)
    {
        lock (_lock)
        {
            _open.Remove(source, out var count);
            return count + change == 0 ? 0 : _open[source] = count + change;
        }
    }
}
