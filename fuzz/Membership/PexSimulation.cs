using Wetware.Core;
using Wetware.Membership.Gossip;
using Wetware.Membership.Gossip.Pex;

namespace Wetware.Fuzz.Membership;

/// <summary>
/// Simulates only peer sampling, in virtual time and from one seed: the samplers, and a network that delays, loses and splits. So the
/// measurements show the sampling without help from the full membership.
/// </summary>
internal sealed class PexSimulation
{
    /// <summary>The resolution of times in milliseconds.</summary>
    private const ulong StepMs = 100;
    private const int LatencyMs = 300;

    private readonly PexOptions _options;
    private readonly PriorityQueue<(PexNode From, PexNode To, List<PexEntry> Given, bool IsAnswer), (ulong At, long Order)> _wire = new();
    private readonly Dictionary<ulong, PexNode> _byTail = [];
    private Prng _prng;
    private long _order;

    internal PexSimulation(ulong seed, PexOptions options)
    {
        _options = options;
        _prng = new Prng(seed);
    }

    internal List<PexNode> Nodes { get; } = [];

    internal IEnumerable<PexNode> Running => Nodes.Where(node => node.IsRunning);

    internal ulong Now { get; private set; } = 1_000_000;

    internal GossipCounters Counters { get; } = new();

    /// <summary>The probability that one message of an exchange is lost, from 0 to 1.</summary>
    internal double Loss { get; set; }

    internal ref Prng Random => ref _prng;

    /// <summary>The average length of a round. Each node starts one exchange per round.</summary>
    internal ulong RoundMs => (ulong)(_options.IntervalMs * 3L / 4);

    /// <summary>Starts a node that knows no other node, or only one.</summary>
    internal PexNode Start(PexNode? knows)
    {
        var own = new SimSelf(Nodes.Count, 0, new ServerId(_prng.Next())).Seal(Now, leave: false);
        var node = new PexNode(Nodes.Count, own, new PeerSampler(_options, own.Tail, Counters, Now, ref _prng));
        if (knows is not null)
        {
            node.Sampler.View.TryAdd(new PexEntry(knows.Own, 1));
        }

        Nodes.Add(node);
        _byTail[own.Tail] = node;
        return node;
    }

    /// <summary>Starts nodes that all know only the first one. This is the worst initial state.</summary>
    internal void StartStar(int count)
    {
        for (var i = 0; i < count; i++)
        {
            Start(Nodes.Count == 0 ? null : Nodes[0]);
        }
    }

    internal void RunRounds(int rounds)
    {
        for (var end = Now + ((ulong)rounds * RoundMs); Now < end; )
        {
            Step();
        }
    }

    /// <summary>For each node, by number: the number of views of running nodes that contain it.</summary>
    internal int[] InDegrees()
    {
        var degrees = new int[Nodes.Count];
        foreach (var (_, to) in Links())
        {
            degrees[to.Number]++;
        }

        return degrees;
    }

    /// <summary>All pairs of a running node and a peer in its view (its sample of peers). The peer may be dead.</summary>
    internal IEnumerable<(PexNode From, PexNode To)> Links()
    {
        foreach (var node in Running)
        {
            for (var i = 0; i < node.Sampler.View.Count; i++)
            {
                yield return (node, _byTail[node.Sampler.View[i].Record.Tail]);
            }
        }
    }

    /// <summary>The number of a random peer in a node's view; -1 if the view is empty.</summary>
    internal int Sample(PexNode node)
    {
        var view = node.Sampler.View;
        return view.Count == 0 ? -1 : _byTail[view[(int)_prng.Below((ulong)view.Count)].Record.Tail].Number;
    }

    /// <summary>
    /// The number of connected components of the running nodes. Two nodes are linked if either has the other in its view.
    /// </summary>
    internal int Components()
    {
        var part = Enumerable.Range(0, Nodes.Count).ToArray();
        foreach (var (from, to) in Links())
        {
            if (to.IsRunning)
            {
                part[Root(part, from.Number)] = Root(part, to.Number);
            }
        }

        return Running.Select(node => Root(part, node.Number)).Distinct().Count();
    }

    private static int Root(int[] part, int at)
    {
        while (part[at] != at)
        {
            at = part[at] = part[part[at]];
        }

        return at;
    }

    private void Step()
    {
        Now += StepMs;
        while (_wire.TryPeek(out var next, out var due) && due.At <= Now)
        {
            _wire.Dequeue();
            Deliver(next.From, next.To, next.Given, next.IsAnswer);
        }

        foreach (var node in Nodes)
        {
            if (node.IsRunning && node.Sampler.TryRepeat(Now, out var to, out var given))
            {
                Send(node, _byTail[to], given, isAnswer: false);
            }

            if (node.IsRunning && node.Sampler.TryBegin(Now, ref _prng, out var partner))
            {
                Send(node, _byTail[partner.Tail], node.Sampler.Give(partner.Tail, node.Own, Now, ref _prng), isAnswer: false);
            }
        }
    }

    private void Send(PexNode from, PexNode to, List<PexEntry> given, bool isAnswer)
    {
        if (!_prng.Chance(Loss) && from.Side == to.Side)
        {
            _wire.Enqueue((from, to, given, isAnswer), (Now + (ulong)_prng.Between(1, LatencyMs), _order++));
        }
    }

    private void Deliver(PexNode from, PexNode to, List<PexEntry> given, bool isAnswer)
    {
        if (!to.IsRunning)
        {
            return;
        }

        if (isAnswer)
        {
            to.Sampler.Take(from.Own.Tail, given, Now, ref _prng);
        }
        else if (to.Sampler.Answer(from.Own.Tail, given, to.Own, Now, ref _prng) is { } answer)
        {
            Send(to, from, answer, isAnswer: true);
        }
    }
}
