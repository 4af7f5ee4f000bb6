using System.Buffers.Binary;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Consensus.Reads;
using Wetware.Protocol;
using Wetware.Raft;

namespace Wetware.Testing.Simulations;

/// <summary>
/// One simulated client of one Raft group. It sends one request at a time to the node that it believes to be the leader, and retries where
/// that is safe. Some commands go through another node, which forwards them to the leader, perhaps much later. The answers are passed to
/// the workload.
/// </summary>
internal sealed class SimClient(Simulation world, int id, int group, IWorkload workload, long pauseMicrosMean)
{
    private const long PatienceMilliseconds = 3_000;
    private const long RetryMicros = 50_000;
    private const double ForwardChance = 0.2;

    private ClientRequest _request;
    private SimNode? _asked;
    private Proposal? _proposal;
    private LinearizableRead? _read;
    private ulong _visibleWhenAsked;
    private long _askedAt;
    private byte[] _answer = [];
    private LogIndex _answeredAt;
    private int _guess;

    public bool IsIdle { get; private set; } = true;

    /// <summary>Sends the next request after a pause.</summary>
    public void Rest() => world.Agenda.After(world.IsHealing ? Math.Min(pauseMicrosMean, 100_000) : pauseMicrosMean, Next);

    /// <summary>Checks whether the node has answered. Called after each iteration of the node's Raft loop.</summary>
    public void Poll()
    {
        if (_proposal is { IsDone: true } proposal)
        {
            _proposal = null;
            Hear(proposal.Outcome);
        }
        else if (_read is { Done.IsCompleted: true } read)
        {
            _read = null;
            if (read.Done.IsCompletedSuccessfully)
            {
                var member = world.Members(group)[_asked!.Index];
                member.Oracle.ReadAnswered(_request.Number, read.Index, _answeredAt, _visibleWhenAsked);
                foreach (var rule in member.Oracle.Rules)
                {
                    rule.Read(member, read.Index, _askedAt);
                }

                Finish(_answeredAt, _answer);
            }
            else
            {
                // A read can be repeated. The exception is observed, so that the runtime does not report it.
                _ = read.Done.Exception;
                TryAgain();
            }
        }
    }

    /// <summary>Called when the node that has the client's request has crashed.</summary>
    public void Lose()
    {
        if (_proposal is not null)
        {
            _proposal = null;
            Hear(Outcome.Unknown("the node died"));
        }
        else if (_read is not null)
        {
            _read = null;
            TryAgain();
        }
    }

    private void Next()
    {
        if (!workload.TryBegin(id, out _request))
        {
            if (!workload.IsDone)
            {
                Rest();
            }

            return;
        }

        IsIdle = false;
        if (_request.IsQuery && world.Agenda.Random.Chance(0.5))
        {
            // Send half of the reads to a random member. All members answer reads, and a new leader is the most likely to answer wrongly.
            _guess = (int)world.Agenda.Random.Below((ulong)world.Nodes.Length);
        }

        Ask();
    }

    private void Ask()
    {
        var node = world.Nodes[_guess];
        if (!node.CanBeAsked(group))
        {
            TryAgain();
            return;
        }

        _asked = node;
        node.Waiting.Add(this);
        var now = node.Milliseconds;
        var groupId = new GroupId((ulong)group + 1);
        if (_request.IsQuery)
        {
            var member = world.Members(group)[node.Index];
            (_visibleWhenAsked, _askedAt) = (member.Oracle.Visible, world.Agenda.Now);
            _read = new LinearizableRead(now + PatienceMilliseconds)
            {
                OnLoop = () => (_answer, _answeredAt) = (member.Query(_request.Payload), member.Applied),
            };
            if (member.IsWitness)
            {
                _read.Fail(new WetwareException(FailureReason.Unavailable, "a witness holds no state"));
            }

            node.Turn(
                member.IsWitness ? new RaftEvent(RaftEventKind.Continue, default) : new(RaftEventKind.Read, groupId) { Subject = _read }
            );
        }
        else
        {
            var header = new EntryHeader(node.Process, node.NextProposal());
            var payload = new byte[EntryHeader.Bytes + sizeof(ulong) + _request.Payload.Length];
            header.Write(payload);
            BinaryPrimitives.WriteUInt64LittleEndian(payload.AsSpan(EntryHeader.Bytes), _request.Number);
            _request.Payload.CopyTo(payload, EntryHeader.Bytes + sizeof(ulong));
            var proposal = new Proposal(payload, header, now + PatienceMilliseconds);
            _proposal = proposal;
            if (world.IsHealing || !world.Agenda.Random.Chance(ForwardChance))
            {
                node.Turn(new RaftEvent(RaftEventKind.Proposal, groupId) { Subject = proposal });
                return;
            }

            var life = node.Life;
            world.Agenda.At(world.Agenda.Now + world.Network.DrawDelay(), () =>
            {
                if (life == node.Life)
                {
                    node.Hear(new RaftEvent(RaftEventKind.Proposal, groupId) { Subject = proposal });
                }
            });
            // The forwarding node may see a new leader and never get an answer, so time out.
            world.Agenda.After(PatienceMilliseconds * 500, () => GiveUp(proposal));
        }
    }

    /// <summary>Reports an unknown outcome for a forwarded command that is still unanswered.</summary>
    private void GiveUp(Proposal forwarded)
    {
        if (_proposal == forwarded)
        {
            _proposal = null;
            Hear(Outcome.Unknown("the leader did not answer"));
        }
    }

    private void Hear(Outcome outcome)
    {
        if (outcome.Kind == OutcomeKind.Committed)
        {
            Finish(outcome.Index, outcome.Reply.Span);
        }
        else if (outcome.MayBeRepeated || workload.HasSessions)
        {
            TryAgain();
        }
        else
        {
            workload.Abandon(_request.Number);
            Free();
        }
    }

    private void Finish(LogIndex index, ReadOnlySpan<byte> reply)
    {
        workload.Answer(_request.Number, index, reply);
        Free();
    }

    private void Free()
    {
        _asked!.Waiting.Remove(this);
        IsIdle = true;
        Rest();
    }

    private void TryAgain()
    {
        _asked?.Waiting.Remove(this);
        _asked = null;
        var leader = Array.FindIndex(world.Members(group), member => member.IsUp && member.Raft.SoftState.Role == Role.Leader);
        var isRead = _request.IsQuery && world.Agenda.Random.Chance(0.5);
        _guess = leader >= 0 && !isRead ? leader : (int)world.Agenda.Random.Below((ulong)world.Nodes.Length);
        world.Agenda.After(RetryMicros, Ask);
    }
}
