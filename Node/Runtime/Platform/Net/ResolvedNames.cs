using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Wetware.Host.Platform.Net;

/// <summary>
/// Caches the addresses of host names for callers that cannot wait: datagrams are sent to the last known address of a name. Safe for
/// concurrent use.
/// </summary>
internal sealed class ResolvedNames(NodeNetwork network, TimeProvider clock)
{
    /// <summary>The maximum number of cached names. At this limit, the cache is cleared. A cluster has a few names per node.</summary>
    private const int NamesMax = 4_096;

    /// <summary>The age at which a name is resolved again in the background.</summary>
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<DnsEndPoint, Answer> _answers = new();

    /// <summary>Returns the address of a name; null if it is not known yet or does not exist.</summary>
    public IPEndPoint? Find(DnsEndPoint name)
    {
        if (_answers.TryGetValue(name, out var answer) && clock.GetElapsedTime(answer.AskedAt) < s_fresh)
        {
            return answer.EndPoint;
        }

        if (_answers.Count >= NamesMax)
        {
            _answers.Clear();
        }

        // Store the entry first, so that further callers do not start another lookup.
        _answers[name] = new Answer(answer?.EndPoint, clock.GetTimestamp());
        _ = AskAsync(name);
        return answer?.EndPoint;
    }

    private async Task AskAsync(DnsEndPoint name)
    {
        try
        {
            var addresses = await network.ResolveAsync(name).ConfigureAwait(false);
            // If a name has both kinds of addresses, IPv4 is preferred, because most clusters use it on both ends.
            if (addresses.OrderBy(static address => address.AddressFamily == AddressFamily.InterNetworkV6).FirstOrDefault() is { } first)
            {
                _answers[name] = new Answer(new IPEndPoint(first, name.Port), clock.GetTimestamp());
            }
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException)
        {
            // The old address stays, and the name is resolved again at its first use after s_fresh has passed.
        }
    }

    private sealed record Answer(IPEndPoint? EndPoint, long AskedAt);
}
