using Wetware.Client.Net;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Control.Founding;
using Wetware.Host.Platform;
using Wetware.Host.Platform.Net;
using Wetware.Protocol.Health;

namespace Wetware.Host.Startup.Layers;

/// <summary>
/// Finds the cluster of a node with <see cref="RuntimeOptions.ExpectedNodes"/>, or founds (bootstraps) it after a
/// <see cref="FounderElection"/>. It keeps searching and taking part in the election until the node is a member, because a founder can lose
/// its disk before anybody has joined.
/// </summary>
internal sealed class ClusterBootstrap(NodeEnvironment env, AccessLayer access, MembershipLayer membership, ConsensusLayer consensus)
{
    private static readonly TimeSpan s_pauseMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan s_pauseMax = TimeSpan.FromSeconds(1);

    /// <summary>How long the node waits before it warns. Nodes that start together wait for less than this.</summary>
    private static readonly TimeSpan s_quiet = TimeSpan.FromSeconds(10);

    private readonly TaskCompletionSource _found = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ClusterWatch _watch = new(consensus, membership.Gossip.Table, env.Folder, env.Logger);
    private readonly LogThrottle _lines = new(linesAtOnce: 1, secondsEach: 60, env.Time);
    private volatile Progress _progress = new(0, 0, [], null);

    /// <summary>Whether the node must run this bootstrap: <c>ExpectedNodes</c> and <c>Join</c> are set, and it has no data yet.</summary>
    public bool IsNeeded => env.Options is { ExpectedNodes: > 0, Join.Count: > 0 } && consensus.IsFresh;

    /// <summary>Completes when this node knows of a cluster.</summary>
    public Task Found => _found.Task;

    /// <summary>The addresses of nodes that have a cluster. Safe for concurrent use.</summary>
    public IReadOnlyList<Multiaddr> Members => _progress.Members;

    /// <summary>What the node waits for while it knows no cluster; otherwise null. Safe for concurrent use.</summary>
    public HealthCondition? Condition => _progress.Condition;

    private bool IsMember => !consensus.Group.Status.Voters.IsEmpty;

    private bool WasMember => !consensus.IsFresh || access.History.HasHeldLog || env.Folder.DamagedLogs.Length > 0;

    private bool HasCluster => WasMember || IsMember || _watch.KnowsCluster;

    /// <summary>Tells another node the <see cref="FoundingState"/> of this one. Safe for concurrent use.</summary>
    public void Answer(Protocol.Wire.Consensus.FoundingResults.Builder wire)
    {
        // Read the ballot before HasCluster. A founder drops its ballot once it has the cluster, so the other order could report neither,
        // and the nodes that voted for it would elect a second founder.
        var progress = _progress;
        wire.Ballot = progress.Ballot;
        wire.Vote = progress.Vote;
        wire.HasCluster = HasCluster;
        wire.ExpectedNodes = (ushort)(IsNeeded && env.Options.Votes ? env.Options.ExpectedNodes : 0);
    }

    public async Task RunAsync(CancellationToken stop)
    {
        var election = new FounderElection(access.Peer, env.Options.ExpectedNodes, NodeEnvironment.NewSeed);
        var listening = membership.WaitBeforeFounding;
        var retry = new Retry(s_pauseMin, env.Time) { DelayMax = s_pauseMax };
        var started = env.Time.GetTimestamp();
        var join = env.Options.Join.Select(Endpoints.ParseDial).ToArray();
        while (!IsMember)
        {
            var survey = await FoundingSurvey.TakeAsync(join, access.Dialer, env.Network, env.Time, stop).ConfigureAwait(false);
            var waited = env.Time.GetElapsedTime(started);
            var members = survey.Answers.Where(answer => answer.State.HasCluster && answer.Peer != access.Peer).ToList();
            var hasCluster = members.Count > 0 || _watch.KnowsCluster;
            var (founds, awaited) = election.Step(survey, mayVote: env.Options.Votes && !HasCluster && waited >= listening);
            if (election.Vote != _progress.Vote)
            {
                retry.Reset();
            }

            var condition = hasCluster || founds || IsMember ? null : Explain(WasMember ? access.History.LostLogAdvice : awaited, waited);
            Publish(
                new(election.Ballot, election.Vote, members.ConvertAll(static one => Endpoints.ToPeer(one.Address, one.Peer)), condition)
            );
            if (founds)
            {
                await new Founder(consensus, _watch, env.Logger).RunAsync(TimeSpan.Zero, stop).ConfigureAwait(false);
            }
            else if (hasCluster)
            {
                _found.TrySetResult();
            }

            await retry.DelayAsync(stop).ConfigureAwait(false);
        }

        Publish(new(0, 0, [], null));
        _found.TrySetResult();
    }

    private HealthCondition Explain(string awaited, TimeSpan waited)
    {
        if (waited >= s_quiet && _lines.TryTake(out _))
        {
            Control.Founding.Log.NoClusterYet(env.Logger, awaited);
        }

        return new(ConditionKind.NotJoined, new(consensus.Group.Id), $"not a member of a cluster yet: {awaited}")
        {
            Replica = consensus.Self.Node,
            Remedy =
                "start the other nodes, all with the same --join, --expected-nodes and --namespace "
                + "(options Join, ExpectedNodes, Namespace)",
        };
    }

    private void Publish(Progress progress)
    {
        // Give gossip the resolved address of each member, because gossip itself resolves a DNS name to only one address.
        foreach (var address in progress.Members.Except(Members))
        {
            membership.Gossip.AddSeed(address);
        }

        if (progress.Condition is not null || Condition is not null)
        {
            consensus.Conditions.Joining = progress.Condition;
        }

        _progress = progress;
    }

    private sealed record Progress(ulong Ballot, ulong Vote, IReadOnlyList<Multiaddr> Members, HealthCondition? Condition);
}
