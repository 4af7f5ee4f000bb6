using System.Text;
using Wetware.Core;
using Wetware.Raft.Driver.Wire;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>
/// Applies the entries that change the <see cref="Roster"/>, and answers the callers who wait for such a change. A request only says which
/// addresses should be members. The leader's <see cref="MemberPlanner"/> then changes the Raft configuration.
/// </summary>
internal sealed class MemberChanges(RawNode node, Peers peers)
{
    private readonly List<(IRequest Request, string Address)> _waiting = [];

    private Roster Roster => peers.Roster;

    /// <summary>Says what the oldest waiting change waits for; null if none waits.</summary>
    public string? Obstacle
    {
        get
        {
            if (_waiting is not [var (request, address), ..])
            {
                return null;
            }

            if (request.Kind == RequestKind.RemoveMember)
            {
                return $"{address} will be removed once a majority of the remaining members is up";
            }

            return peers.At(address) switch
            {
                null => $"{address} does not answer, and will be added once it runs with exactly that spelling of its address",
                { Group: var group } when peers.IsForeign(group) => $"{address} belongs to another group",
                _ => $"{address} is still catching up, and will then become a voter",
            };
        }
    }

    /// <summary>Applies a wish to add or remove an address.</summary>
    /// <param name="kind">Which of the two.</param>
    /// <param name="payload">The address.</param>
    /// <param name="request">The caller, if it is on this member.</param>
    public void Apply(RequestKind kind, ReadOnlySpan<byte> payload, IRequest? request)
    {
        var address = Encoding.ASCII.GetString(payload);
        if (Refusal(kind, address) is var (reason, message))
        {
            request?.Fail(reason, message);
            return;
        }

        peers.Roster = kind == RequestKind.AddMember ? Roster.Want(address) : Roster with { Wanted = Roster.Wanted.Remove(address) };
        peers.GreetAll();
        if (request is not null)
        {
            _waiting.Add((request, address));
        }

        Answer();
    }

    /// <summary>Applies a change of the Raft configuration. One that adds a learner has its address as the context.</summary>
    public void Apply(in Entry entry)
    {
        if (!ConfChangeV2.TryDecode(entry, out var change) || node.ApplyConfChange(change) is not null)
        {
            return;
        }

        if (change.Changes is [{ Type: ConfChangeType.AddLearnerNode, NodeId: var learner }, ..])
        {
            peers.Roster = Roster.Seat(learner, Encoding.ASCII.GetString(change.Context.Span));
        }

        peers.Roster = Roster.Within(node.ConfState);
        Answer();
    }

    /// <summary>Ends the waits that are over.</summary>
    public void Answer()
    {
        for (var i = _waiting.Count - 1; i >= 0; i--)
        {
            if (TryAnswer(_waiting[i].Request, _waiting[i].Address))
            {
                _waiting.RemoveAt(i);
            }
        }
    }

    public void Stop(string reason)
    {
        foreach (var (request, address) in _waiting)
        {
            request.Fail(FailureReason.OutcomeUnknown, $"the change of {address} goes on, but {reason}");
        }

        _waiting.Clear();
    }

    private (FailureReason, string)? Refusal(RequestKind kind, string address)
    {
        if (kind == RequestKind.AddMember)
        {
            var isFull = Roster.Wanted.Length >= DriverLimits.MembersMax && !Roster.Wanted.Contains(address);
            return isFull ? (FailureReason.Exhausted, $"a group has at most {DriverLimits.MembersMax} members") : null;
        }

        if (!Roster.Wanted.Contains(address) && Roster.IdAt(address) == NodeId.None)
        {
            return (FailureReason.NotFound, $"{address} is not a member; the members are {string.Join(", ", Roster.Wanted)}");
        }

        var isLast = Roster.Wanted is [var only] && string.Equals(only, address, StringComparison.Ordinal);
        return isLast ? (FailureReason.Conflict, $"{address} is the last member, and cannot be removed") : null;
    }

    private bool TryAnswer(IRequest request, string address)
    {
        var isAdding = request.Kind == RequestKind.AddMember;
        var id = Roster.IdAt(address);
        if (request.IsAbandoned)
        {
            request.Forget();
        }
        else if (isAdding != Roster.Wanted.Contains(address))
        {
            request.Fail(FailureReason.Conflict, $"a later request has {(isAdding ? "removed" : "added")} {address} again");
        }
        else if (isAdding ? IsSettledVoter(id, address) : id == NodeId.None)
        {
            request.Succeed(default);
        }
        else
        {
            return false;
        }

        return true;
    }

    /// <summary>Whether a seat has a vote, and is not about to pass to a process with a new folder.</summary>
    private bool IsSettledVoter(NodeId id, string address) =>
        !node.ConfState.IsJoint && node.ConfState.Voters.Contains(id) && (peers.At(address)?.Id ?? id) == id;
}
