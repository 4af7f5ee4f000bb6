using System.Text.Json;
using System.Text.Json.Nodes;
using Wetware.Cli.Parsing;
using Wetware.Core;
using Wetware.Protocol.Routing;

namespace Wetware.Cli.Discovery;

/// <summary>Formats the records of a routing table, each of which describes a running node, for <c>ww ls</c>.</summary>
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
            ["meta"] = JsonSerializer.SerializeToNode(SymbolValues.Pairs(record.Meta)),
            ["seq"] = record.Seq,
            ["ttl"] = record.Ttl.TotalMilliseconds,
            ["addrs"] = JsonSerializer.SerializeToNode(record.Addresses.Select(address => address.ToString())),
        };
}
