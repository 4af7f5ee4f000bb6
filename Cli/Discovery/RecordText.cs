using System.Text.Json;
using System.Text.Json.Nodes;
using Wetware.Core;
using Wetware.Protocol.Routing;

namespace Wetware.Cli.Discovery;

/// <summary>Formats records for <c>ww ls</c>.</summary>
internal static class RecordText
{
    public static string Line(ClusterRecord record) =>
        $"/{NodeName.Of(record.Peer)}  {record.Peer}  {record.Host}  {string.Join(' ', record.Meta)}".TrimEnd();

    public static JsonObject Json(ClusterRecord record, MemberIds members) =>
        new()
        {
            ["name"] = NodeName.Of(record.Peer),
            ["nodeName"] = NodeName.Of(record.Peer),
            ["version"] = record.Version,
            ["server"] = record.Server.ToString(),
            ["node"] = members.Of(record.Peer),
            ["peer"] = record.Peer.ToString(),
            ["host"] = record.Host,
            ["meta"] = JsonSerializer.SerializeToNode(Labels(record.Meta)),
            ["seq"] = record.Seq,
            ["ttl"] = record.Ttl.TotalMilliseconds,
            ["addrs"] = JsonSerializer.SerializeToNode(record.Addresses.Select(address => address.ToString())),
        };

    /// <summary>The labels by key. If a peer has several labels with one key, the last one is used.</summary>
    private static Dictionary<string, string> Labels(IReadOnlyList<string> meta)
    {
        var labels = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var label in meta)
        {
            var pair = label.Split('=', 2);
            labels[pair[0]] = pair.Length > 1 ? pair[1] : "";
        }

        return labels;
    }
}
