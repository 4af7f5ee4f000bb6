using System.Globalization;
using System.Text.Json.Nodes;
using Wetware.Client;
using Wetware.Core;
using Wetware.Testing;

namespace Wetware.Fuzz.EndToEnd;

/// <summary>Watches the keys through the client and over HTTP. A watch sees each change once and in order, or it ends.</summary>
internal sealed class Watchers(SimulatedCluster cluster)
{
    public const string Prefix = "k/";

    /// <summary>How long an HTTP watch may look alive while it lacks a change.</summary>
    private static readonly TimeSpan s_lagMax = TimeSpan.FromSeconds(35);

    private readonly SortedDictionary<ulong, TimeSpan> _acknowledged = [];
    private readonly HashSet<ulong> _seen = [];
    private ulong _listed;
    private ulong _latest;

    public void Expect(ulong revision) => _acknowledged[revision] = cluster.Elapsed;

    /// <summary>What the client's watch still lacks; null for nothing.</summary>
    public string? Audit() =>
        _acknowledged.Keys.FirstOrDefault(revision => revision > _listed && !_seen.Contains(revision)) is > 0 and var missed
            ? $"the watch has not seen revision {missed}"
            : null;

    public async Task WatchAsync(WetwareSession session, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                var isListing = true;
                var values = new HashSet<long>();
                await foreach (var change in session.Keys.ListAndWatchAsync(Prefix, cancellationToken: stop))
                {
                    isListing |= change.Kind == KeyChangeKind.Reset;
                    Violation.Unless(
                        isListing || (change.Revision >= _latest && values.Add(BitConverter.ToInt64(change.Value.Span))),
                        $"the watch got revision {change.Revision} again, or after {_latest}"
                    );
                    _seen.Add(change.Revision);
                    _latest = change.Revision;
                    _listed = isListing ? Math.Max(_listed, _latest) : _listed;
                    isListing &= change.Kind != KeyChangeKind.Listed;
                }
            }
            catch (WetwareException failure) when (failure.IsTransient)
            {
                await Task.Delay(1_000, stop);
            }
        }
    }

    public async Task WatchAsync(HttpClient http, int node, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                var host = cluster.Nodes[node % cluster.Nodes.Count];
                using var events = new StreamReader(await http.GetStreamAsync(WebCopy.UrlOf(host, $"watch/keys?prefix={Prefix}"), stop));
                await ReadAsync(host, events, stop);
            }
            catch (Exception failure)
                when (failure is HttpRequestException or IOException or OperationCanceledException or TimeoutException)
            {
                // A watch may end at any time.
            }

            await Task.Delay(1_000, stop);
        }
    }

    private async Task ReadAsync(SimulatedHost host, StreamReader events, CancellationToken stop)
    {
        var opened = cluster.Elapsed;
        var latest = 0UL;
        while (await events.ReadLineAsync(stop).AsTask().WaitAsync(TimeSpan.FromSeconds(17), stop) is { } line)
        {
            if (
                line.StartsWith("data: {", StringComparison.Ordinal) && JsonNode.Parse(line["data: ".Length..])!["revision"] is { } revision
            )
            {
                latest = Math.Max(latest, ulong.Parse(revision.ToString(), CultureInfo.InvariantCulture));
            }
            else if (
                line.StartsWith(':') && _acknowledged.FirstOrDefault(one => one.Key > latest && one.Value > opened) is { Key: > 0 } missed
            )
            {
                Violation.Unless(
                    cluster.Elapsed - missed.Value < s_lagMax,
                    $"the HTTP watch at {host} sends keep-alives, but not revision {missed.Key} of {missed.Value}"
                );
            }
        }
    }
}
