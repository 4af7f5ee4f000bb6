using Wetware.Core;
using Wetware.Fuzz.Log;
using Wetware.Raft;

namespace Wetware.Fuzz.Raft.Members;

/// <summary>
/// One member with a random configuration and log. A trial plays its peers, so rare states cost no more than common ones.
/// </summary>
internal sealed class LoneMember
{
    public const int Nodes = 5;

    /// <summary>The index and the term of the snapshot with which the log starts.</summary>
    public const int Offset = 2;

    private readonly Ready _ready = new();
    private Prng _random;

    public LoneMember(ulong seed, bool isVoter)
    {
        _random = new(seed);
        var full = isVoter ? Self : new((ulong)_random.Between(1, Nodes));
        var (voters, outgoing) = (Some(_random.NextDouble()).Union([full]).Order().ToArray(), _random.Chance(0.5) ? Some(0.6) : []);
        Members = new()
        {
            Voters = [.. voters],
            VotersOutgoing = [.. outgoing],
            Learners = [.. Some(0.5).Except(voters).Except(outgoing)],
            Witnesses = [.. Some(0.15).Intersect(voters).Except([full])],
        };
        Storage.Install(new(new(new(Offset), new(Offset), Members), default));
        for (var count = _random.Between(0, 5); count > 0; count--)
        {
            Storage.Append([Logs.Entry(Last.Term + _random.Below(2), Last.Index + 1)]);
        }

        Storage.SetHardState(new(new(Last.Term + _random.Below(2)), default, new((ulong)_random.Between(Offset, (int)Last.Index))));
        Raft = new(Defaults);
    }

    public static NodeId Self => new(1);

    public ConfState Members { get; }

    public MemoryStorage Storage { get; } = new();

    public RawNode Raft { get; set; }

    /// <summary>
    /// The member's default options. A candidate sometimes skips a random number of terms, and with this fixed seed that number is never
    /// zero.
    /// </summary>
    public RaftConfig Defaults =>
        new()
        {
            Id = Self,
            Storage = Storage,
            Seed = 1,
            AsyncStorageWrites = true,
            CheckQuorum = false,
        };

    /// <summary>The term and index of the last stored entry. The tuples compare as Raft compares logs in an election.</summary>
    public (ulong Term, ulong Index) Last =>
        (Storage.Term(Storage.LastIndex, out var term) == LogRead.Ok ? term.Value : 0, Storage.LastIndex.Value);

    public IEnumerable<NodeId> Voters => Members.Voters.Union(Members.VotersOutgoing);

    /// <summary>The other members in all roles, in a random order.</summary>
    public NodeId[] Peers() => [.. Voters.Union(Members.Learners).Except([Self]).OrderBy(_ => _random.Next())];

    public static bool IsQuorum(ConfState members, Func<NodeId, bool> agrees) =>
        members.Voters.Count(agrees) > members.Voters.Length / 2
        && (!members.IsJoint || members.VotersOutgoing.Count(agrees) > members.VotersOutgoing.Length / 2);

    public bool IsQuorum(Func<NodeId, bool> agrees) => IsQuorum(Members, agrees);

    /// <summary>Creates a message from a peer to the member, in the member's current term.</summary>
    public Message From(NodeId peer, MessageType type) =>
        new()
        {
            Type = type,
            From = peer,
            To = Self,
            Term = Raft.HardState.Term,
        };

    /// <summary>Delivers a message, and returns what the member sends.</summary>
    public List<Message> Ask(in Message message)
    {
        TrialFailure.UnlessLive(Raft.Step(message) == StepResult.Ok);
        return Work();
    }

    /// <summary>
    /// Persists and applies everything. Returns the messages that the member sends. The answers to its own reads are included as
    /// <c>MsgReadIndexResp</c>.
    /// </summary>
    public List<Message> Work()
    {
        var sent = new List<Message>();
        while (Raft.HasReady)
        {
            Raft.Ready(_ready);
            Storage.Append(_ready.Entries.Span);
            Storage.SetHardState(_ready.HardState.IsEmpty ? Storage.HardState : _ready.HardState);
            TrialFailure.Unless(Storage.LastIndex == Raft.LastIndex && Storage.HardState == Raft.HardState);
            foreach (var read in _ready.ReadStates)
            {
                sent.Add(
                    new()
                    {
                        Type = MessageType.MsgReadIndexResp,
                        Index = read.Index,
                        Context = read.Context,
                    }
                );
            }

            Message[] messages = [.. _ready.Messages, .. _ready.AfterAppend, _ready.AfterApply];
            foreach (var message in messages)
            {
                if (message.To == Self)
                {
                    Raft.StepLocal(message);
                }
                else if (message.To != NodeId.None)
                {
                    sent.Add(message with { Entries = message.Entries.ToArray() });
                }
            }
        }

        return sent;
    }

    private NodeId[] Some(double chance) =>
        [.. Enumerable.Range(1, Nodes).Where(_ => _random.Chance(chance)).Select(static id => new NodeId((ulong)id))];
}
