using Wetware.Core;
using Wetware.Protocol.Members;

namespace Wetware.AspNetCore.Display;

/// <summary>The members of a cluster, as the dashboard and <c>ww</c> show them.</summary>
internal static class MemberDisplay
{
    /// <summary>Finds the only member whose name, number or peer id starts with the text.</summary>
    /// <exception cref="WetwareException">No member matches, or more than one.</exception>
    public static MemberStatus Find(IReadOnlyList<MemberStatus> members, string text)
    {
        // Accept the slash that 'ww ls' prints before a name. A lone slash stays, or the empty prefix would match the only member.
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
            _ => throw new WetwareException(
                FailureReason.Invalid,
                $"'{text}' matches {found.Length} members: {string.Join(' ', found.Select(static one => one.Node.ToFullString()))}"
            ),
        };
    }

    public static string Role(MemberStatus member) =>
        member.IsLeader ? "leader"
        : member.Role == MemberRole.Voter ? "voter"
        : member.Role == MemberRole.Learner ? "learner"
        : "witness";

    public static string State(MemberStatus member) => member.IsDrained ? $"{Liveness(member)}, drained" : Liveness(member);

    private static string Liveness(MemberStatus member) =>
        !member.IsLive ? $"down{(member.Silent > TimeSpan.Zero ? $" for {member.Silent.TotalSeconds:0} s" : "")}"
        : member.RunsTwice ? "up twice, from copies of its data folder"
        : member.RepairsUpTo > LogIndex.Zero ? $"up, repairing: {member.RepairsUpTo.Value - member.Match.Value} entries are missing"
        : member.Behind > 0 ? $"up, {member.Behind} entries behind"
        : "up";
}
