using System.Text.Json;
using Wetware.Client;
using Wetware.Host.Health;
using Wetware.Protocol.Health;

namespace Wetware.AspNetCore.Display;

/// <summary>The health of all members, as the dashboard and <c>ww</c> show it.</summary>
internal static class HealthDisplay
{
    public static object Of(IReadOnlyList<MemberHealth> members) =>
        new
        {
            nodes = members.OrderBy(static one => (!one.IsVoter, one.Node)).Select(one => Describe(one, members)),
            links = from source in members
            from target in members
            where source.Node != target.Node && target.IsMember
            orderby source.Node, target.Node
            select Describe(source, target),
        };

    private static object Describe(MemberHealth member, IReadOnlyList<MemberHealth> all)
    {
        var report = new HealthReport(member.Conditions);
        return new
        {
            name = member.Node.ToString(),
            role = member switch
            {
                { IsLeader: true } => "leader",
                { IsVoter: true } => "voter",
                { IsMember: true } => "learner",
                _ => "none",
            },
            state = member.HasAnswered ? Word(report.State) : Word(StateOfSilent(member, all)),
            problem = report.Problem,
            disk = DiskOf(member),
            diskFreeBytes = member.FreeBytes,
            certificateEnd = member.CertificateEnd,
            answered = member.HasAnswered,
            conditions = member.Conditions.OrderByDescending(static one => one.Severity).Select(ConditionDisplay.Row),
        };
    }

    private static object Describe(MemberHealth source, MemberHealth target)
    {
        var link = source.Links.FirstOrDefault(one => one.To == target.Node);
        return new
        {
            from = source.Node.ToString(),
            to = target.Node.ToString(),
            state = Word(link?.State ?? LinkState.Unknown),
            roundTripMs = link?.State == LinkState.Up ? Math.Round(link.RoundTrip.TotalMilliseconds, 2) : (double?)null,
            detail = link?.Detail ?? "",
        };
    }

    /// <summary>The link state that the other members report for a member that has sent no report.</summary>
    private static LinkState StateOfSilent(MemberHealth member, IReadOnlyList<MemberHealth> all) =>
        all.SelectMany(static one => one.Links).Where(link => link.To == member.Node).Select(static link => link.State).FirstOrDefault();

    private static string DiskOf(MemberHealth member) =>
        !member.HasAnswered ? "unknown"
        : member.Conditions.Any(static one => one.Kind == ConditionKind.ConsensusStopped) ? "failed"
        : member.Conditions.Any(static one => one.Kind == ConditionKind.DiskStalled) ? "stalled"
        : member.Conditions.Any(static one => one.Kind == ConditionKind.DiskFull) ? "full"
        : member.Conditions.Any(static one => one.Kind == ConditionKind.StateDamaged) ? "damaged"
        : "ok";

    private static string Word(Enum value) => JsonNamingPolicy.CamelCase.ConvertName(value.ToString());
}
