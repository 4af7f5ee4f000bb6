using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Access;
using Wetware.Host.Consensus;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;

namespace Wetware.Host.Health;

/// <summary>
/// The health conditions about expiring, expired and revoked certificates: those of the members, and of the clients that this node knows.
/// Safe for concurrent use.
/// </summary>
internal sealed class CertificateConditions(CertificateCensus census, RaftGroup first)
{
    private static readonly ConditionSubject s_clients = new(default, "clients");

    /// <summary>
    /// How long after a renewal an outage is still blamed on the expired certificate. Members need that time to connect again, and to elect
    /// a leader.
    /// </summary>
    private static readonly TimeSpan s_reconnection = TimeSpan.FromSeconds(20);

    private long _keptOutTicks;

    /// <summary>
    /// Corrects the advice of other conditions while a member's certificate has expired. That member looks as if it were gone, and an
    /// operator who removed it, or recovered the cluster without it, would lose data that a renewal brings back.
    /// </summary>
    public static List<HealthCondition> Explain(List<HealthCondition> conditions, NodeId self)
    {
        if (conditions.FindAll(IsOfExpiredMember) is not [var cause, ..] expired)
        {
            return conditions;
        }

        var isRefused = expired.Exists(one => one.Replica == self);
        var stopsVotes = expired.Exists(static one => one.Severity >= ConditionSeverity.Error);
        return
        [
            .. conditions.Where(one => !IsMisleading(one)).Select(one => LacksMajority(one) ? one with { Remedy = cause.Remedy } : one),
        ];

        bool IsMisleading(HealthCondition one) =>
            one.Kind switch
            {
                ConditionKind.VoterDown or ConditionKind.Unreachable => isRefused
                    || expired.Exists(member => member.Replica == one.Replica),
                ConditionKind.NotJoined => stopsVotes,
                _ => false,
            };

        bool LacksMajority(HealthCondition one) =>
            one.Kind is ConditionKind.NoLeader or ConditionKind.GroupUnavailable && (stopsVotes || one.Subject.Group != GroupInfo.First);
    }

    /// <summary>
    /// Whether an expired certificate keeps this node or a voter out of the cluster, or did so a moment ago.
    /// </summary>
    public bool ExplainsOutage()
    {
        var now = census.Now;
        if (Read().Any(static one => IsOfExpiredMember(one) && one.Severity >= ConditionSeverity.Error))
        {
            Volatile.Write(ref _keptOutTicks, now.UtcTicks);
        }

        return Math.Abs(now.UtcTicks - Volatile.Read(ref _keptOutTicks)) < s_reconnection.Ticks;
    }

    public IEnumerable<HealthCondition> Read()
    {
        var now = census.Now;
        return OfOwn(now).Concat(OfMembers(now)).Concat(OfClients(now)).Concat(OfRevoked());
    }

    private static bool IsOfExpiredMember(HealthCondition condition) =>
        condition is { Kind: ConditionKind.CertificateExpired, Subject.Name: null };

    private static bool EndsSoon(MembershipCertificate certificate, DateTimeOffset now) =>
        certificate.End >= now && certificate.End - now <= CertificateLimits.Warning;

    /// <summary>Formats a message such as "the certificates of the clients A, B expire, the first at 2031-01-02 03:04:05Z".</summary>
    private static string Describe(string noun, List<(string Name, DateTimeOffset End)> all, bool isPast)
    {
        var names = string.Join(
            ", ",
            all.OrderBy(static one => one.End)
                .ThenBy(static one => one.Name, StringComparer.Ordinal)
                .Take(CertificateLimits.NamedMax)
                .Select(static one => one.Name)
        );
        var more = all.Count > CertificateLimits.NamedMax ? $" and {all.Count - CertificateLimits.NamedMax} more" : "";
        var end = all.Min(static one => one.End);
        return all.Count == 1
            ? $"the certificate of {noun} {names} {(isPast ? "expired" : "expires")} at {end:u}"
            : $"the certificates of the {noun}s {names}{more} {(isPast ? "expired" : "expire")}, the first at {end:u}";
    }

    private IEnumerable<HealthCondition> OfOwn(DateTimeOffset now)
    {
        var self = first.Topology.Node;
        if (census.Own is not { } own)
        {
            yield break;
        }

        if (own.End < now)
        {
            // Clients do not check the expiry of a node's certificate, so a cluster of one node still serves.
            var isAlone = first.Directory.Members.Any() && first.Directory.Members.All(member => member.Node == self);
            yield return new(
                ConditionKind.CertificateExpired,
                default,
                $"the certificate of this node expired at {own.End:u}, so other nodes refuse it"
            )
            {
                Replica = self,
                Severity = isAlone ? ConditionSeverity.Warning : ConditionSeverity.Error,
                Remedy = "run 'ww auth renew' where the authority's key is, with --join and the address of this node",
            };
        }
        else if (EndsSoon(own, now))
        {
            yield return new(ConditionKind.CertificateExpiring, default, $"the certificate of this node expires at {own.End:u}")
            {
                Replica = self,
            };
        }
    }

    private IEnumerable<HealthCondition> OfMembers(DateTimeOffset now)
    {
        var ending = new List<(string Name, DateTimeOffset End)>();
        foreach (var member in first.Directory.Members.Where(member => member.Node != first.Topology.Node))
        {
            if (census.OfNode(member.Peer) is not { } certificate)
            {
                continue;
            }

            if (certificate.End < now)
            {
                yield return new(
                    ConditionKind.CertificateExpired,
                    default,
                    Describe("member", [($"{member.Node}", certificate.End)], isPast: true)
                )
                {
                    Replica = member.Node,
                    Severity = first.Topology.Voters.Contains(member.Node) ? ConditionSeverity.Error : ConditionSeverity.Warning,
                };
            }
            else if (EndsSoon(certificate, now))
            {
                ending.Add(($"{member.Node}", certificate.End));
            }
        }

        if (ending.Count > 0)
        {
            yield return new(ConditionKind.CertificateExpiring, default, Describe("member", ending, isPast: false));
        }
    }

    private IEnumerable<HealthCondition> OfRevoked()
    {
        var topology = first.Topology;
        foreach (var member in first.Directory.Members.Where(member => census.IsRevoked(member.Peer)).Select(static member => member.Node))
        {
            var remedy = $"start a node with a new key and an empty data folder, and run 'ww member remove {member}'";
            if (member == topology.Node)
            {
                yield return new(ConditionKind.NotJoined, new(GroupInfo.First), "the key of this node is revoked")
                {
                    Replica = member,
                    Remedy = remedy,
                };
            }
            else if (topology.Voters.Contains(member))
            {
                yield return new(ConditionKind.VoterDown, new(default, $"{member}"), $"voter {member} is revoked, and cannot return")
                {
                    Replica = member,
                    Severity = ConditionSeverity.Warning,
                    Remedy = remedy,
                };
            }
        }
    }

    private IEnumerable<HealthCondition> OfClients(DateTimeOffset now)
    {
        var clients = census
            .Clients.Where(one => one.End - now <= CertificateLimits.Warning)
            .ToLookup(one => one.End < now, static one => ($"{one.Peer}", one.End));
        if (clients.Contains(true))
        {
            yield return new(ConditionKind.CertificateExpired, s_clients, Describe("client", [.. clients[true]], isPast: true))
            {
                Severity = ConditionSeverity.Warning,
                Remedy = "run 'ww auth renew PEER' where the authority's key is, or 'ww auth revoke PEER' for a retired client",
            };
        }

        if (clients.Contains(false))
        {
            yield return new(ConditionKind.CertificateExpiring, s_clients, Describe("client", [.. clients[false]], isPast: false))
            {
                Remedy =
                    "run 'ww auth renew' with --clients or their ids where the authority's key is, or 'ww auth revoke PEER' for a retired client",
            };
        }
    }
}
