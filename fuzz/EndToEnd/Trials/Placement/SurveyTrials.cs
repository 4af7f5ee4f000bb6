using Wetware.Core;
using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Control.Groups;
using Wetware.Host.Control.Placement;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Trial;

namespace Wetware.Fuzz.EndToEnd.Trials.Placement;

/// <summary>Checks what a node derives from a survey (the status reports of all members), such as lost majorities.</summary>
internal static class SurveyTrials
{
    public static void Surveys(Trial trial)
    {
        var cluster = new DrawnCluster(trial);
        var (survey, place, group) = (cluster.Survey, cluster.Place, cluster.Second);
        Expect.Same(group.Sound, group.Replicas.Where(ClusterSurvey.IsSound).Select(static one => one.Node));
        Expect.Same(group.Working, group.Replicas.Where(ClusterSurvey.Works).Select(static one => one.Node));
        Expect.Same(place.Spares.Intersect(group.Sound).Except(cluster.Full), survey.Places[0].ReadySpares);
        var present = place.IsFounded ? [.. group.Replicas.Select(static one => one.Node)] : cluster.Up;
        Expect.Equal((group.Voters.IsEmpty ? place.Wanted : group.Voters).Most(present.Contains), survey.FindLost(place) is null);
        var isHome =
            !place.IsMoving && group.Voters.ToHashSet().SetEquals(place.Wanted) && group.Learners.ToHashSet().SetEquals(place.Spares);
        var isWellLed = group.Sound.Except(cluster.Stopping).Contains(place.Wanted[0])
            ? group.Leader == place.Wanted[0]
            : group.Leader != NodeId.None;
        Expect.Equal(isHome && isWellLed && cluster.Up.Where(place.IsAt).All(group.Ready.Contains), !survey.IsAstray(place));

        var other = new ClusterSurvey(
            [.. cluster.First.Replicas, .. group.Replicas],
            [new(Id(5), "")],
            [place with { Hosts = new HashSet<NodeId>() }]
        );
        Expect.Same(UpTo(4).Where(place.IsAt).Append(Id(5)), UpTo(6).Where(other.Knows));
        Expect.Same([], other.Places[0].ReadySpares);

        // A member's report counts only if it is about that member, or about a digest mismatch whose faulty replica is unknown.
        var said = new HealthCondition(
            trial.Pick(ConditionKind.DigestMismatch, ConditionKind.LogForked, ConditionKind.DiskFull),
            default,
            ""
        )
        {
            Replica = Id(trial.Between(0, 2)),
        };
        Expect.Equal(
            (said.Kind, NumberOf(said.Replica)) switch
            {
                (ConditionKind.DigestMismatch, 0 or 1) => ConditionSeverity.Error,
                (ConditionKind.LogForked, 1) => ConditionSeverity.Warning,
                _ => null,
            },
            new ClusterSurvey(
                [
                    new()
                    {
                        Group = Placed,
                        Node = Self,
                        Conditions = [said],
                    },
                ],
                [],
                []
            ).FindTroubles().SingleOrDefault()?.Severity
        );
    }

    /// <summary>A stopping node 1 waits exactly as long as one of its votes can still move, and knows which groups need it.</summary>
    public static void StopSteps(Trial trial)
    {
        var cluster = new DrawnCluster(trial);
        var (first, second, place) = (cluster.First, cluster.Second, cluster.Survey.Places[0]);
        var assessment = new StopAssessment(cluster.Survey, Self);
        var leaves = cluster.Leaves && cluster.Up.Contains(Self);
        var staying = cluster.Up.Except([Self, .. cluster.Stopping]).ToList();
        var isPlanned = Commits(first);
        var heirs = leaves
            ? first.Learners.Intersect(cluster.Open).Union(first.Voters.Intersect(staying))
            : first.Learners.Intersect(cluster.Open).Intersect(first.Ready);
        var isNeeded = !second.Voters.Most(cluster.Storing.Except([Self]).Contains);
        bool[] moves =
        [
            IsChanging(second),
            place.Holders.Contains(Self) && new Planner(cluster.Survey.Sites, [place]).Relieve(place with { IsStuck = false }) is not null,
            place.IsMoving && place.Coming.All(cluster.Up.Contains) && (isNeeded || place.Leaving.Contains(Self)),
        ];
        bool[] waits =
        [
            IsChanging(first),
            first.Voters.Contains(Self) && heirs.Any(),
            place.IsAt(Self)
                && (place.IsFounded ? Commits(second) && moves.Contains(true) : leaves && place.Wanted.All(cluster.Up.Contains)),
        ];
        var isReleased = leaves && first.Learners.Contains(Self) && !second.Voters.Contains(Self);
        Expect.Equal(
            !isPlanned ? StopStep.Stop
                : waits.Contains(true) ? StopStep.Wait
                : isReleased ? StopStep.AwaitRemoval
                : StopStep.Stop,
            assessment.NextStep()
        );
        var isGraceful = trial.Chance(0.7);
        Expect.Same(
            new[] { first, second }.Where(IsAtRisk).Select(static one => one.Id),
            assessment.FindRisks(isGraceful).Select(static one => one.Subject.Group)
        );

        bool Commits(DrawnCluster.Group group) => group.Voters.Most(cluster.Storing.Contains);

        bool IsChanging(DrawnCluster.Group group) =>
            group.IsJoint || group.Lagging.Intersect(group.Voters).Intersect(group.Ready).Except(cluster.Full).Any();

        bool IsAtRisk(DrawnCluster.Group group)
        {
            var handsOver = isGraceful && isPlanned && Commits(group) && cluster.Up.Contains(Self);
            var able = group.Ready.Intersect(staying).Except(cluster.Full).ToList();
            var votes = handsOver ? group.Voters.Intersect(cluster.Up).Except(staying).Count() : 0;
            NodeId[] after =
            [
                .. able.Intersect(group.Voters),
                .. able.Intersect(group.Learners).Intersect(group.Sound).Intersect(cluster.Open).Take(votes),
            ];
            var survives =
                2 * after.Length > (handsOver && leaves ? after.Length : group.Voters.Length)
                && (!group.Working.Contains(Self) || after.Any(group.Working.Contains));
            return group.IsJoint ? group.Replicas.Any(static one => one.HasMember(Self)) : group.Voters.Contains(Self) && !survives;
        }
    }

    public static async Task SitesAsync(Trial trial)
    {
        var directory = new MemberDirectory();
        var member = new MemberStatus { Node = Self };
        var sites = new GroupSites(directory, () => Task.FromResult<IReadOnlyList<MemberStatus>>([member]), Seconds(5));
        var zone = "";
        int? before = null;
        for (var round = 0; round < 100; round++)
        {
            var (votes, isUp, applied) = (trial.Chance(0.8), trial.Chance(0.8), trial.Between(1, 9));
            var departure = isUp ? trial.Vary(0.2, Departure.None, Departure.Stopping) : default;
            directory.Set(InfoOf(1) with { Votes = votes });
            member = member with { Zone = trial.Pick("", "a", "b"), Silent = Seconds(trial.Pick(0, 4, 5)) };
            zone = member.Zone == "" ? zone : member.Zone;
            var replicas = Enumerable
                .Range(1, isUp ? 3 : 0)
                .Select(id => new GroupStatus
                {
                    Group = new((ulong)id),
                    Node = Self,
                    Applied = new((ulong)applied),
                    Departure = departure,
                    FreeBytes = 9,
                });
            var expected = new Site(Self, zone)
            {
                IsUp = isUp,
                IsDead = member.Silent == Seconds(5),
                Departure = departure,
                FreeBytes = isUp ? 9 : 0,
                Traffic = isUp ? 2 * (ulong)Math.Max(0, (applied - before) ?? 0) : 0,
            };
            Expect.InOrder(
                [expected with { IsOpen = votes && expected is { IsUp: true, IsDead: false, Departure: Departure.None } }],
                await sites.DescribeAsync([.. replicas])
            );
            before = isUp ? applied : null;
        }
    }
}
