using Wetware.Host.Consensus;
using Wetware.Host.Services.Machines.Runner;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Host.Services.Machines;

/// <summary>
/// Tells the replica of an application's state machine about the health and the builds of the other replicas, which matter during a
/// deployment. It asks them only on demand. Safe for concurrent use.
/// </summary>
internal sealed class OtherReplicas(RaftLoop loop, RaftGroup group, MachinePeers peers)
{
    /// <summary>The age in milliseconds at which the cached states of the other replicas are read again, in the background.</summary>
    private const long RefreshMilliseconds = 500;

    /// <summary>
    /// The age in milliseconds at which the cached states expire, so that callers wait for fresh ones. It is longer than the timeout of a
    /// request to a frozen member, so that such a member does not make callers wait.
    /// </summary>
    private const long ExpiryMilliseconds = 4_000;

    private readonly Lock _gate = new();
    private (MachineReplicaInfo[] States, long At)? _known;
    private Task<MachineReplicaInfo[]>? _reading;

    // Whether another replica may run a different build of the same version. It is true until a comparison finds none. A replica that
    // starts later with another build makes its own comparison, and then has this replica validate its commands.
    private volatile bool _mayDiffer = true;

    /// <summary>Whether another voter can answer calls in place of this replica.</summary>
    public async Task<bool> HasSoundVoterAsync() =>
        Array.Exists(await ReadAsync().ConfigureAwait(false), other =>
            (other.IsSound || other.Condition == ConditionKind.MachineSaveFailed) && group.Topology.Voters.Contains(other.Node)
        );

    /// <summary>
    /// Whether another replica may run an older build. That is possible even at the same version, because a developer can forget to raise
    /// it.
    /// </summary>
    public bool MayBeOlder(MachineRunner own) => _mayDiffer || own.Registration.Version > own.Latest.Version;

    /// <summary>Returns the replicas that run a lower version, or another build of the same one; the lowest first.</summary>
    public async Task<MachineReplicaInfo[]> CompareBuildsAsync(MachineRunner own)
    {
        var others = await ReadAsync().ConfigureAwait(false);
        var version = own.Registration.Version;
        var lower = others.Where(one => one.Version >= Math.Max(1, own.Latest.Version) && one.Version < version);
        var differing = Array.FindAll(others, one => one.Version == version && one.Build != own.Build);
        _mayDiffer = differing.Length > 0;
        return [.. lower.OrderBy(static one => one.Version), .. differing.Where(static one => one.IsSound)];
    }

    /// <summary>
    /// Asks the replica with the oldest running build whether it can read the commands of a request. Returns null if no replica with an
    /// older or different build answers.
    /// </summary>
    public async Task<CommandValidation.Verdicts?> ValidateAsync(ReadOnlyMemory<byte> request, MachineRunner own, CancellationToken stop)
    {
        foreach (var older in await CompareBuildsAsync(own).ConfigureAwait(false))
        {
            // Name the version, so that the replica answers only if it still runs that version.
            var question = MachineRequests.Validate(older.Version).Encode(request.Span);
            if (await peers.AskAsync(group.Id, older.Node, question, stop).ConfigureAwait(false) is { Kind: OutcomeKind.Committed } answer)
            {
                return new(older.Version, answer.Reply);
            }
        }

        return null;
    }

    private ValueTask<MachineReplicaInfo[]> ReadAsync()
    {
        lock (_gate)
        {
            var age = (loop.Now - _known?.At) ?? long.MaxValue;
            if (age >= RefreshMilliseconds && _reading is not { IsCompleted: false })
            {
                _reading = Task.Run(RefreshAsync);
            }

            return age < ExpiryMilliseconds ? new(_known!.Value.States) : new(_reading!);
        }
    }

    private async Task<MachineReplicaInfo[]> RefreshAsync()
    {
        var status = group.Topology;
        var others = status.Voters.Concat(status.Learners).Except([status.Node]);
        var states = await peers.DescribeAsync(group.Id, others, CancellationToken.None).ConfigureAwait(false);
        lock (_gate)
        {
            _known = (states, loop.Now);
        }

        return states;
    }
}
