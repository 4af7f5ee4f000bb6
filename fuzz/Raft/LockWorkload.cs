using System.Buffers;
using System.Globalization;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Services.Queues.Local;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using Wetware.Testing.Simulations;

namespace Wetware.Fuzz.Raft;

/// <summary>
/// Clients of one lock on the real <c>QueueMachine</c>. As in the real client, each stores a ticket: a key that is its place in the line
/// for the lock. The clients wait, renew, write under the lock, release, and die. They have no clock, so a client that has lost the lock
/// keeps writing, like a paused process. No such write may be applied.
/// </summary>
/// <param name="seed">Decides what the clients do.</param>
/// <param name="calls">The number of their calls.</param>
/// <param name="permits">More than 1 plants the bug of a second holder.</param>
internal sealed class LockWorkload(ulong seed, int calls, int permits = 1) : IWorkload
{
    private const string Name = "job";
    private readonly List<(Contender Client, Verb Verb, ulong Token)> _begun = [];
    private readonly Dictionary<int, Contender> _clients = [];
    private readonly List<(LogIndex Index, ulong Token)> _grants = [];
    private readonly List<(LogIndex Index, ulong Token)> _writes = [];
    private Prng _random = new(seed);
    private bool _hasEnded;

    private enum Verb
    {
        Store,
        List,
        Write,
        Release,
    }

    public bool HasSessions => false;

    public long Answered { get; private set; }

    public bool IsDone => _hasEnded || _begun.Count >= calls;

    public IReplicatedState NewMachine() => new ReplicatedQueues(MemoryPayloadFiles.Tiny);

    public bool TryBegin(int client, out ClientRequest request)
    {
        request = default;
        if (IsDone)
        {
            return false;
        }

        var contender = _clients[client] = _clients.TryGetValue(client, out var known) && !_random.Chance(0.02) ? known : new();
        var options = new LockOptions
        {
            Owner = "",
            Permits = permits,
            TimeToLive = TimeSpan.FromMilliseconds(_random.Between(1000, 4000)),
        };
        var ticket = contender.Ticket ??= Ticket.New(
            GroupInfo.First,
            Name,
            _begun.Count.ToString("x32", CultureInfo.InvariantCulture),
            options
        );
        var verb =
            ticket.Revision == 0 || _random.Chance(0.3) ? Verb.Store
            : !contender.Holds || contender.IsInDoubt ? Verb.List
            : _random.Chance(0.7) ? Verb.Write
            : Verb.Release;
        _begun.Add((contender, verb, ticket.Token));
        request = new((ulong)_begun.Count, Encode(verb, ticket), IsQuery: verb == Verb.List);
        return true;
    }

    public void Applied(ulong number, LogIndex index, ReadOnlySpan<byte> reply)
    {
        if (_begun[(int)number - 1] is (_, Verb.Write, var token) && QueueCodec.DecodeReply(reply.ToArray()).Status == QueueStatus.Ok)
        {
            _writes.Add((index, token));
        }
    }

    public void Answer(ulong number, LogIndex index, ReadOnlySpan<byte> reply)
    {
        Answered++;
        var (client, verb, _) = _begun[(int)number - 1];
        if (verb == Verb.List)
        {
            Observe(client, index, QueueCodec.DecodeAnswer(reply.ToArray()));
        }
        else if (QueueCodec.DecodeReply(reply.ToArray()) is not { Status: QueueStatus.Ok } done)
        {
            client.IsInDoubt = true;
        }
        else if (verb == Verb.Store)
        {
            client.Ticket = client.Ticket!.At(done.Outcomes[^1].Offset);
        }
        else if (verb == Verb.Release)
        {
            (client.Ticket, client.Holds) = (null, false);
        }
    }

    public void Abandon(ulong number)
    {
        // The real client withdraws a request with an unknown outcome. A later write shows whether a renewal has succeeded.
        if (_begun[(int)number - 1] is (var client, Verb.Store, 0))
        {
            client.Ticket = null;
        }
    }

    public void End() => _hasEnded = true;

    public string? Check() =>
        (
            from write in _writes
            from grant in _grants
            where grant.Index < write.Index && grant.Token > write.Token
            select $"token {grant.Token} got the lock at {grant.Index}, but token {write.Token} wrote under it at {write.Index}"
        ).FirstOrDefault()
        ?? _grants
            .CountBy(static grant => grant.Token)
            .Where(static token => token.Value > 1)
            .Select(static token => $"{token.Value} holders had token {token.Key}")
            .FirstOrDefault();

    private static byte[] Encode(Verb verb, Ticket ticket)
    {
        var bytes = new ArrayBufferWriter<byte>();
        if (verb == Verb.List)
        {
            QueueCodec.Encode(QueueQuery.List(KeyNames.Encode(Ticket.PrefixOf(Name))), bytes);
        }
        else
        {
            var command = verb switch
            {
                Verb.Store => ticket.Write,
                Verb.Write => QueueCommand.Transact(ticket.Condition, QueueOperation.Put("guarded"u8.ToArray(), default)),
                _ => QueueCommand.Transact(QueueOperation.Delete(KeyNames.Encode(ticket.Key))),
            };
            QueueCodec.Encode(command, session: 0, sequence: 0, bytes);
        }

        return bytes.WrittenSpan.ToArray();
    }

    private void Observe(Contender client, LogIndex index, QueueAnswer answer)
    {
        var tickets = answer
            .Keys.Select(static key => Ticket.Decode(GroupInfo.First, Name, KeyNames.Decode(key.Key), key.Value.Span, key.Revision)!)
            .ToList();
        var own = tickets.Find(ticket => ticket.Lease == client.Ticket!.Lease);
        var holds = own is not null && Ticket.HoldersOf(tickets).Contains(own);
        if (holds && !client.Holds)
        {
            _grants.Add((index, own!.Token));
        }
        else if (own is not null && client.Holds && !holds)
        {
            throw new SimulationFailure($"token {own.Token} has its ticket at {index}, but no longer the lock");
        }

        (client.Ticket, client.Holds, client.IsInDoubt) = (own, holds, false);
    }

    private sealed class Contender
    {
        public Ticket? Ticket { get; set; }

        /// <summary>Whether it believes that it holds the lock.</summary>
        public bool Holds { get; set; }

        /// <summary>Whether one of its conditional commands has failed, so that it must read its ticket again.</summary>
        public bool IsInDoubt { get; set; }
    }
}
