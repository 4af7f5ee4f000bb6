using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Wetware.Host.Platform.Net;

/// <summary>
/// Caches the addresses of host names for callers that cannot wait: datagrams are sent to the last known address of a name. Safe for
/// concurrent use.
/// </summary>
/// <param name="resolve">Looks a name up; see <see cref="NodeNetwork.ResolveAsync"/>.</param>
/// <param name="clock">The clock of the node.</param>
internal sealed class ResolvedNames(Func<DnsEndPoint, Task<IPAddress[]>> resolve, TimeProvider clock)
{
    /// <summary>The maximum number of cached names. At this limit, the cache is cleared. A cluster has a few names per node.</summary>
    private const int NamesMax = 4_096;

    /// <summary>
    /// How often a name without any address is retried after <see cref="s_quickRetry"/>. Further retries wait for <see cref="s_fresh"/>, so
    /// that the name of a host that is gone does not burden the resolver.
    /// </summary>
    private const int QuickRetriesMax = 30;

    /// <summary>The pause before a name without an address is retried. A pod's name often appears seconds after its start.</summary>
    private static readonly TimeSpan s_quickRetry = TimeSpan.FromSeconds(1);

    /// <summary>The age at which a name is resolved again in the background.</summary>
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<DnsEndPoint, Answer> _answers = new();

    /// <summary>Returns the address of a name; null if it is not known yet or does not exist.</summary>
    public IPEndPoint? Find(DnsEndPoint name)
    {
        if (_answers.TryGetValue(name, out var answer) && clock.GetElapsedTime(answer.StoredAt) < answer.Lasts)
        {
            return answer.EndPoint;
        }

        if (_answers.Count >= NamesMax)
        {
            _answers.Clear();
        }

        // Store the entry first, so that further callers do not start another lookup.
        var pending = new Answer(answer?.EndPoint, clock.GetTimestamp(), s_fresh, answer?.QuickRetries ?? 0);
        _answers[name] = pending;
        _ = AskAsync(name, pending);
        return answer?.EndPoint;
    }

    private async Task AskAsync(DnsEndPoint name, Answer pending)
    {
        try
        {
            var addresses = await resolve(name).ConfigureAwait(false);
            // If a name has both kinds of addresses, IPv4 is preferred, because most clusters use it on both ends.
            if (addresses.OrderBy(static address => address.AddressFamily == AddressFamily.InterNetworkV6).FirstOrDefault() is { } first)
            {
                _answers[name] = new Answer(new IPEndPoint(first, name.Port), clock.GetTimestamp(), s_fresh, QuickRetries: 0);
                return;
            }
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException)
        {
            // A failure counts as an answer without addresses: the old address stays, if there is one.
        }

        if (pending is { EndPoint: null, QuickRetries: < QuickRetriesMax })
        {
            // Replace only this lookup's own entry, because another lookup may have found an address meanwhile.
            _answers.TryUpdate(name, new Answer(null, clock.GetTimestamp(), s_quickRetry, pending.QuickRetries + 1), pending);
        }
    }

    /// <param name="EndPoint">The last known address; null if no lookup has found one.</param>
    /// <param name="StoredAt">When this entry was made.</param>
    /// <param name="Lasts">The age from which the next use of the name starts another lookup.</param>
    /// <param name="QuickRetries">How many quick retries the name has been given.</param>
    private sealed record Answer(IPEndPoint? EndPoint, long StoredAt, TimeSpan Lasts, int QuickRetries);
}
