using System.Text.Json;
using Wetware.AspNetCore.Display;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Core;
using Wetware.Protocol.Members;

namespace Wetware.Cli.Administration;

/// <summary>Formats members for <c>ww member</c>.</summary>
internal static class MemberText
{
    public static string Line(MemberStatus member) =>
        $"{member.Node}  {Peer(member)}  {MemberDisplay.Role(member), -8}"
        + $"{AnsiColors.Verdict(member.IsLive, MemberDisplay.State(member))}{Zone(member)}";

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
                role = MemberDisplay.Role(member),
                live = member.IsLive,
                silent = member.Silent.TotalSeconds,
                match = member.Match.Value,
                behind = member.Behind,
                repairing = member.RepairsUpTo > LogIndex.Zero,
                twice = member.RunsTwice,
                zone = member.Zone,
            }
        );
}
