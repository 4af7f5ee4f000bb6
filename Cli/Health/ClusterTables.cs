using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Wetware.Cli.ConsoleIO;

namespace Wetware.Cli.Health;

/// <summary>Formats the health of all members as tables. Its input is the JSON document that <c>/api/health</c> also returns.</summary>
internal static class ClusterTables
{
    private static readonly string[] s_units = ["B", "KiB", "MiB", "GiB", "TiB"];

    public static IEnumerable<string> Lines(JsonNode cluster)
    {
        var nodes = Items(cluster, "nodes");
        var links = Items(cluster, "links");
        var names = nodes.ConvertAll(static node => Text(node, "name"));
        var byEnds = links.ToDictionary(static link => (Text(link, "from"), Text(link, "to")));
        IEnumerable<string[]> matrix =
        [
            ["FROM \\ TO", .. names],
            .. names.Select(from => names.Select(to => Link(byEnds.GetValueOrDefault((from, to)))).Prepend(from).ToArray()),
        ];
        var faults =
            from link in links
            where Text(link, "detail").Length > 0
            select $"{Text(link, "from")} -> {Text(link, "to")}: {Words(link, "state")}: {Text(link, "detail")}";
        var conditions =
            from node in nodes
            from one in Items(node, "conditions")
            where Text(one, "severity") != "info" || Text(one, "kind") == "voterDown"
            select $"{Text(node, "name")}: {Text(one, "severity")}: {Text(one, "message")}. Remedy: {Text(one, "remedy")}";
        IEnumerable<string>[] sections =
        [
            TextTable.Lines([
                ["NODE", "ROLE", "STATE", "DISK", "CERTIFICATE"],
                .. nodes.Select(Row),
            ]),
            links.Count > 0 ? TextTable.Lines(matrix) : [],
            faults.Select(Printable.Of),
            conditions.Select(Printable.Of),
        ];
        return sections.Where(static lines => lines.Any()).SelectMany(static lines => lines.Prepend(""));
    }

    private static string[] Row(JsonNode node) =>
        [Text(node, "name"), Text(node, "role"), Words(node, "state"), Disk(node), Certificate(node)];

    private static string Link(JsonNode? link) =>
        link is null ? "-"
        : (double?)link["roundTripMs"] is { } time ? string.Create(CultureInfo.InvariantCulture, $"up, {time:0.0} ms")
        : Words(link, "state");

    private static string Disk(JsonNode node)
    {
        if ((long?)node["diskFreeBytes"] is not { } free)
        {
            return Text(node, "disk");
        }

        var power = Math.Min(s_units.Length - 1, (int)long.Log2(free) / 10);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{Text(node, "disk")}, {free / Math.Pow(1024, power):0.#} {s_units[power]} free"
        );
    }

    private static string Certificate(JsonNode node) =>
        (DateTimeOffset?)node["certificateEnd"] is { } end ? $"{(end > DateTimeOffset.UtcNow ? "until" : "expired")} {end.UtcDateTime:s}Z"
        : (bool?)node["answered"] == true ? "none"
        : "unknown";

    private static List<JsonNode> Items(JsonNode owner, string name) => [.. (owner[name] as JsonArray ?? []).OfType<JsonNode>()];

    private static string Text(JsonNode owner, string name) => (string?)owner[name] ?? "";

    private static string Words(JsonNode owner, string name) =>
        JsonNamingPolicy.KebabCaseLower.ConvertName(Text(owner, name)).Replace('-', ' ');
}
