using System.Text.Json;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Core;
using Wetware.Protocol.Members;

namespace Wetware.Cli.Administration;

/// <summary>Formats and parses members for <c>ww member</c>.</summary>
internal static class MemberText
{
    public static string Line(MemberStatus member) =>
        $"{member.Node}  {Peer(member)}  {Role(member), -8}{AnsiColors.Verdict(member.IsLive, State(member))}{Zone(member)}";

    private static string Peer(MemberStatus member) => member.Peer.IsNone ? "?" : member.Peer.ToString();

    private static string Zone(MemberStatus member) => member.Zone.Length > 0 ? "  zone=" + member.Zone : "";

    /// <summary>The ids of a member as an object for JSON.</summary>
    public static object Ids(MemberStatus member) =>
        new
        {
            nodeName = member.Node.ToString(),
            node = member.Node.ToFullString(),
            peer = member.Peer.ToString(),
        };

    public static string Json(MemberStatus member, NodeNames running) =>
        JsonSerializer.Serialize(
            new
            {
                name = member.Node.ToString(),
                nodeName = member.Node.ToString(),
                node = member.Node.ToFullString(),
                peer = member.Peer.ToString(),
                server = running.ServerOf(member.Peer),
                role = Role(member),
                live = member.IsLive,
                silent = member.Silent.TotalSeconds,
                match = member.Match.Value,
                behind = member.Behind,
                repairing = member.RepairsUpTo > LogIndex.Zero,
                twice = member.RunsTwice,
                zone = member.Zone,
            }
        );

    /// <summary>Finds the only member whose name, number or peer id starts with the text.</summary>
    /// <exception cref="WetwareException">No member matches.</exception>
    /// <exception cref="CommandException">More than one matches.</exception>
    public static MemberStatus Find(IReadOnlyList<MemberStatus> members, string text)
    {
        // 'ww ls' prints a slash before a name. An empty start would match the only member.
        var start = text is ['/', _, ..] ? text[1..] : text;
        var found = members
            .Where(member =>
                member.Node.ToFullString().StartsWith(start, StringComparison.OrdinalIgnoreCase)
                || member.Peer.ToString().StartsWith(text, StringComparison.Ordinal)
            )
            .ToArray();
        return found.Length switch
        {
            1 => found[0],
            0 => throw new WetwareException(FailureReason.NotFound, $"there is no member '{text}'; 'ww member ls' lists them"),
            _ => throw new CommandException(
                $"'{text}' matches {found.Length} members: {string.Join(' ', found.Select(static one => one.Node.ToFullString()))}"
            ),
        };
    }

    public static string Role(MemberStatus member) =>
        member.IsLeader ? "leader"
        : member.Role == MemberRole.Voter ? "voter"
        : member.Role == MemberRole.Learner ? "learner"
        : "witness";

    public static string State(MemberStatus member) =>
        !member.IsLive ? $"down{(member.Silent > TimeSpan.Zero ? $" for {member.Silent.TotalSeconds:0} s" : "")}"
        : member.RunsTwice ? "up twice, from copies of its data folder"
        : member.RepairsUpTo > LogIndex.Zero ? $"up, repairing: {member.RepairsUpTo.Value - member.Match.Value} entries are missing"
        : member.Behind > 0 ? $"up, {member.Behind} entries behind"
        : "up";
}
