using Wetware.Core;

namespace Wetware.Protocol.Members;

/// <summary>
/// The cluster level of a cluster, and the levels that its members
/// support.
/// </summary>
/// <param name="Level">The active level. While an upgrade is being finalized, it is the lowest level of any group.</param>
/// <param name="Members">All voters and learners.</param>
public sealed record UpgradeStatus(int Level, IReadOnlyList<MemberRelease> Members)
{
    /// <summary>The highest level that any member supports. Finalizing the upgrade raises the cluster to it.</summary>
    public int Target => Members.Select(static member => member.Release?.LevelMax ?? 0).Append(Level).Max();

    /// <summary>The members that keep the cluster from <see cref="Target"/>: they do not support it, or do not answer.</summary>
    public IReadOnlyList<MemberRelease> Blocking =>
        Target > Level ? [.. Members.Where(member => member.Release is null || member.Release.LevelMax < Target)] : [];

    internal static UpgradeStatus Read(Wire.UpgradeStatus.Reader wire)
    {
        var members = new List<MemberRelease>();
        foreach (var member in wire.Members)
        {
            members.Add(new(new NodeId(member.Node), member.HasRelease ? Release.Read(member.Release) : null));
        }

        return new(wire.Level, members);
    }

    internal void Write(Wire.UpgradeStatus.Builder wire)
    {
        wire.Level = (ushort)Level;
        var list = wire.InitMembers(Members.Count);
        for (var i = 0; i < Members.Count; i++)
        {
            var member = list[i];
            member.Node = Members[i].Node.Value;
            Members[i].Release?.Write(member.InitRelease());
        }
    }
}
