using System.Net;
using System.Net.Sockets;
using Wetware.Core;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Opens every connection of a fetcher. It checks the very address to which it connects, so neither a redirect nor a name that changes its
/// address (DNS rebinding) leads to a forbidden one.
/// </summary>
internal sealed class Dialer(Func<IPAddress, int, bool> allows, Network network, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly LruCache<string, (IPAddress[] Addresses, long At)> _names = new(Limits.NamesCachedMax);

    public async ValueTask<Stream> ConnectAsync(DnsEndPoint server, CancellationToken cancellationToken)
    {
        var found = AddressGuard.AddressesIn(server.Host) ?? await ResolveAsync(server.Host, cancellationToken).ConfigureAwait(false);
        Invariant.Check(found.Length is > 0 and <= Limits.AddressesPerNameMax);
        var addresses = Array.FindAll(found, address => allows(address, server.Port));
        for (var at = 0; at < addresses.Length; at++)
        {
            var isLast = at == addresses.Length - 1;
            using var attempt = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            attempt.CancelAfter(isLast ? Timeout.Infinite : Limits.AddressAttemptMilliseconds);
            try
            {
                return await network.ConnectAsync(new IPEndPoint(addresses[at], server.Port), attempt.Token).ConfigureAwait(false);
            }
            catch (Exception failure) when (!isLast && failure is SocketException or OperationCanceledException)
            {
                cancellationToken.ThrowIfCancellationRequested();
            }
        }

        throw new FetchException(FetchProblem.AddressForbidden);
    }

    private async Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_names.TryGet(host, out var known) && time.GetElapsedTime(known.At).TotalMilliseconds < Limits.NameCacheMilliseconds)
            {
                return known.Addresses;
            }
        }

        IPAddress[] found;
        try
        {
            found = await network.ResolveAsync(host, cancellationToken).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException)
        {
            found = [];
        }

        // Alternate between IPv6 and IPv4, so that a family without a route does not use up the connect timeout (RFC 8305, section 4).
        var ordered = found.GroupBy(address => address.AddressFamily).SelectMany(family => family.Index()).OrderBy(one => one.Index);
        IPAddress[] addresses =
            found.Length > 0
                ? [.. ordered.Take(Limits.AddressesPerNameMax).Select(one => one.Item)]
                : throw new FetchException(FetchProblem.NameUnknown);
        lock (_lock)
        {
            _names.Set(host, (addresses, time.GetTimestamp()), weight: 1);
        }

        return addresses;
    }
}
