using System.Net;
using System.Net.Sockets;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Platform.Net;
using Wetware.Rpc;

namespace Wetware.Host.Control.Founding;

/// <summary>
/// What the nodes at all addresses of <see cref="RuntimeOptions.Join"/> have answered. A DNS name stands for all the addresses to which it
/// resolves.
/// </summary>
/// <param name="Answers">One for each address at which a node has answered.</param>
/// <param name="Listed">
/// All addresses that were asked. Null if a DNS name could not be resolved: the list is then incomplete, so a missing address proves
/// nothing.
/// </param>
/// <param name="Silent">The number of nodes that have not answered.</param>
/// <param name="Silence">The error of one node that has not answered; null if all have answered.</param>
/// <param name="Refusal">
/// The error from an address at which a process listens but refuses this node; null if there is none. That process might be a member of an
/// existing cluster.
/// </param>
internal sealed record FoundingSurvey(
    IReadOnlyList<(Multiaddr Address, PeerId Peer, FoundingState State)> Answers,
    IReadOnlySet<Multiaddr>? Listed,
    int Silent,
    string? Silence,
    string? Refusal
)
{
    /// <summary>Asks all addresses at the same time.</summary>
    public static async Task<FoundingSurvey> TakeAsync(
        IEnumerable<Multiaddr> join,
        Dialer dialer,
        NodeNetwork network,
        TimeProvider time,
        CancellationToken stop
    )
    {
        using var limit = stop.WithTimeout(dialer.Timeout, time);
        var entries = join.Distinct().ToArray();
        var resolved = await Task.WhenAll(entries.Select(entry => ResolveAsync(entry, network, limit.Token))).ConfigureAwait(false);
        var listed = resolved.SelectMany(static some => some).ToHashSet();
        var replies = await Task.WhenAll(listed.Select(address => AskAsync(address, dialer, time, stop))).ConfigureAwait(false);
        stop.ThrowIfCancellationRequested();
        var failed = replies.Where(static reply => reply.Failure is not null).ToArray();
        var unresolved = entries.Where((_, i) => resolved[i].Length == 0).Select(static name => $"{name} has no address").FirstOrDefault();
        return new(
            [.. from reply in replies where reply.Failure is null select (reply.Address, reply.Peer, reply.State)],
            unresolved is null ? listed : null,
            resolved.Sum(CountSilent),
            unresolved ?? failed.Select(static reply => reply.Failure!.Message).FirstOrDefault(),
            failed.Select(static reply => reply.Failure!).FirstOrDefault(static failure => !IsAbsence(failure))?.Message
        );

        // Counts the silent nodes behind one name. A host can have an IPv4 and an IPv6 address but listen on only one, so the address
        // family with the fewest failures counts.
        int CountSilent(Multiaddr[] addresses) =>
            addresses
                .GroupBy(static address => Endpoints.ToEndPoint(address)?.AddressFamily)
                .Select(family => family.Count(address => Array.Exists(failed, reply => reply.Address.Equals(address))))
                .DefaultIfEmpty(1)
                .Min();
    }

    private static bool IsAbsence(Exception failure) => failure is UnansweredException || failure.InnerException is SocketException;

    /// <summary>Converts an IP address to a multiaddr. It drops the IPv6 scope id, which a multiaddr cannot hold.</summary>
    private static Multiaddr AddressOf(IPAddress ip, int port) =>
        Multiaddr.Parse(
            $"/{(ip.AddressFamily == AddressFamily.InterNetworkV6 ? "ip6" : "ip4")}/{new IPAddress(ip.GetAddressBytes())}/tcp/{port}"
        );

    /// <summary>
    /// Resolves a DNS name to all its addresses. An entry with a peer id stays unresolved, because it stands for a single node.
    /// </summary>
    private static async Task<Multiaddr[]> ResolveAsync(Multiaddr entry, NodeNetwork network, CancellationToken limit)
    {
        if (Endpoints.ToEndPoint(entry) is not DnsEndPoint name || !entry.Peer.IsNone)
        {
            return [entry];
        }

        try
        {
            var addresses = await network.ResolveAsync(name).WaitAsync(limit).ConfigureAwait(false);
            return [.. addresses.Select(address => AddressOf(address, name.Port)).Distinct()];
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException or OperationCanceledException)
        {
            return [];
        }
    }

    private static async Task<(Multiaddr Address, PeerId Peer, FoundingState State, Exception? Failure)> AskAsync(
        Multiaddr address,
        Dialer dialer,
        TimeProvider time,
        CancellationToken stop
    )
    {
        try
        {
            var remote = await (dialer with { Request = SessionRequest.Founding })
                .DialAsync(address, PeerId.None, stop)
                .ConfigureAwait(false);
            await using (remote.ConfigureAwait(false))
            {
                using var limit = stop.WithTimeout(dialer.Timeout, time);
                return (address, remote.Peer, await AskAsync(remote, limit.Token).ConfigureAwait(false), null);
            }
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            return (address, PeerId.None, default, failure);
        }
    }

    private static async Task<FoundingState> AskAsync(RemoteNode remote, CancellationToken limit)
    {
        try
        {
            using var answer = remote.Consensus.Founding(limit);
            var results = await answer.ConfigureAwait(false);
            return new(results.HasCluster, results.ExpectedNodes, results.Ballot, results.Vote);
        }
        catch (Exception failure) when (failure is RpcException or OperationCanceledException)
        {
            throw new WetwareException($"{remote.Address}: {failure.Message}", failure);
        }
    }
}
