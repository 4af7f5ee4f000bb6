using Wetware.Core;
using Wetware.Membership.Gossip;

namespace Wetware.Fuzz.Membership;

/// <summary>
/// A cluster in virtual time, from one seed. The nodes run the real protocol, and the network delays, drops and splits. A frame that fits
/// into a datagram is lost as a whole. Longer frames use a stream, so they are delayed instead. This class reads no clock.
/// </summary>
internal sealed class Simulation : IDisposable
{
    /// <summary>The highest latency in milliseconds. The lowest is 1.</summary>
    internal const int LatencyMs = 8;

    /// <summary>
    /// The largest frame that fits into a datagram. Sizes exclude the IP and UDP headers, as in the measurements of other systems.
    /// </summary>
    private const int DatagramBytes = 1_400;

    private const int Horizon = 8_192;
    private const int BacklogMax = 4_096;

    private readonly GossipOptions _options;
    private readonly List<(int To, Frame Frame)>[] _calendar = new List<(int, Frame)>[Horizon];
    private readonly List<SimNode>[] _phases;
    private readonly Dictionary<ulong, int> _byTail = [];
    private readonly Dictionary<Core.Multiformats.Multiaddr, int> _byAddress = [];
    private readonly FrameSize _size = new();
    private Prng _prng;

    internal Simulation(ulong seed, GossipOptions options)
    {
        _options = options;
        _prng = new Prng(seed);
        _phases = new List<SimNode>[options.TickMs];
        for (var i = 0; i < _phases.Length; i++)
        {
            _phases[i] = [];
        }
    }

    internal List<SimNode> Nodes { get; } = [];

    internal ulong Now { get; private set; } = 1_000_000;

    /// <summary>The probability that a datagram is lost, from 0 to 1.</summary>
    internal double Loss { get; set; }

    /// <summary>Says for a sender and a receiver whether frames between them are dropped; null if no link is cut.</summary>
    internal Func<SimNode, SimNode, bool>? IsLinkCut { get; set; }

    /// <summary>
    /// Whether a process that is paused, or was until recently, may be declared dead without counting as a false death. After a long pause,
    /// the others cannot know better.
    /// </summary>
    internal bool MayMistakeStopped { get; set; } = true;

    /// <summary>How often a node learned that another one left.</summary>
    internal int Departures { get; private set; }

    /// <summary>How often a node lost another one from its view although it was running, for any reason.</summary>
    internal int FalseDeaths { get; private set; }

    internal ref Prng Random => ref _prng;

    internal SimNode Start(int number, params int[] seeds) => Start(number, 0, seeds);

    /// <summary>Starts a node. It replaces an earlier process with the same number.</summary>
    internal SimNode Start(int number, int start, int[] seeds)
    {
        var self = new SimSelf(number, start, new ServerId(_prng.Next()));
        var gossip = new GossipNode(_options, self, Now * 1_000, _prng.Next(), Now);
        foreach (var seed in seeds)
        {
            gossip.AddSeed(SimSelf.AddressOf(seed));
        }

        var node = new SimNode(number, gossip, gossip.Own.Tail);
        var at = _byTail.TryGetValue(node.Tail, out var known) ? known : Nodes.Count;
        if (at == Nodes.Count)
        {
            Nodes.Add(node);
        }
        else
        {
            Nodes[at].IsRunning = false;
            Nodes[at] = node;
        }

        _byTail[node.Tail] = at;
        _byAddress[self.Address] = at;
        _phases[(int)_prng.Below((ulong)_phases.Length)].Add(node);
        return node;
    }

    /// <summary>Starts a cluster in which all nodes know each other.</summary>
    /// <param name="count">The number of nodes.</param>
    /// <param name="isSeeded">Whether all nodes know the first node's address permanently.</param>
    internal void StartWarm(int count, bool isSeeded = true)
    {
        for (var i = 0; i < count; i++)
        {
            Start(i, isSeeded ? [0] : []);
        }

        foreach (var node in Nodes)
        {
            foreach (var other in Nodes)
            {
                node.Node.Preload(other.Node.Own);
            }
        }
    }

    internal void Run(ulong milliseconds)
    {
        for (var end = Now + milliseconds; Now < end; )
        {
            Step();
        }
    }

    /// <summary>
    /// Runs until a condition is true, which is checked every few milliseconds. Returns the elapsed time; null if the limit was reached.
    /// </summary>
    internal ulong? RunUntil(Func<bool> holds, ulong limitMs, ulong everyMs = 10)
    {
        var start = Now;
        while (Now - start < limitMs)
        {
            if (holds())
            {
                return Now - start;
            }

            Run(everyMs);
        }

        return holds() ? Now - start : null;
    }

    /// <summary>Makes a node say goodbye and end.</summary>
    internal void Leave(SimNode node)
    {
        node.Node.Leave(Now);
        Drain(node);
        node.IsRunning = false;
    }

    internal void Block(SimNode node, ulong milliseconds) => node.BlockedUntil = Now + milliseconds;

    private void Step()
    {
        Now++;
        if (_calendar[Now % Horizon] is { } due)
        {
            _calendar[Now % Horizon] = null!;
            foreach (var (to, frame) in due)
            {
                Deliver(Nodes[to], frame);
            }
        }

        var phase = _phases[Now % (ulong)_phases.Length];
        for (var i = phase.Count - 1; i >= 0; i--)
        {
            var node = phase[i];
            if (!node.IsRunning)
            {
                phase.RemoveAt(i);
                node.Retire();
            }
            else if (node.IsUp(Now))
            {
                Wake(node);
                if (++node.Intervals >= node.Node.PlanTickSpan())
                {
                    node.Intervals = 0;
                    node.Node.Tick(Now);
                }

                Drain(node);
            }
        }
    }

    private void Deliver(SimNode node, Frame frame)
    {
        if (!node.IsRunning)
        {
            return;
        }

        if (!node.IsUp(Now))
        {
            if (node.Backlog.Count < BacklogMax)
            {
                node.Backlog.Enqueue(frame);
            }

            return;
        }

        Wake(node);
        node.Node.Receive(frame, Now);
        Drain(node);
    }

    private void Wake(SimNode node)
    {
        while (node.Backlog.TryDequeue(out var frame))
        {
            node.Node.Receive(frame, Now);
            Drain(node);
        }
    }

    private void Drain(SimNode node)
    {
        while (node.Node.TryTakeChange(out var change))
        {
            Judge(change);
        }

        while (node.Node.TryTakeOutgoing(out var outgoing))
        {
            Send(node, in outgoing);
        }
    }

    private void Judge(in MemberChange change)
    {
        Departures += change.Kind == MemberChangeKind.Left ? 1 : 0;
        if (change.Kind != MemberChangeKind.Died || !_byTail.TryGetValue(change.Record.Tail, out var at))
        {
            return;
        }

        var subject = Nodes[at];
        if (subject.IsRunning && !IsCut && !(MayMistakeStopped && Now < subject.BlockedUntil + 3_000))
        {
            FalseDeaths++;
        }
    }

    /// <summary>Whether the network is partitioned, so that nodes correctly lose sight of each other.</summary>
    internal bool IsCut { get; set; }

    private void Send(SimNode from, in Outgoing outgoing)
    {
        var bytes = _size.Of(outgoing.Frame);
        from.BytesOut += bytes;
        from.FramesOut++;
        if (outgoing.To is { } member ? !_byTail.TryGetValue(member.Tail, out var to) : !_byAddress.TryGetValue(outgoing.Address!, out to))
        {
            return;
        }

        var delay = _prng.Between(1, LatencyMs);
        if (Nodes[to].Side != from.Side || IsLinkCut?.Invoke(from, Nodes[to]) == true)
        {
            return;
        }

        if (bytes <= DatagramBytes)
        {
            if (_prng.Chance(Loss))
            {
                return;
            }
        }
        else
        {
            // A stream repeats lost segments. Each of them costs a retransmission timeout.
            for (var segment = bytes / DatagramBytes; segment >= 0; segment--)
            {
                delay += _prng.Chance(Loss) ? 200 : 0;
            }
        }

        var slot = (Now + (ulong)Math.Min(delay, Horizon - 1)) % Horizon;
        (_calendar[slot] ??= []).Add((to, outgoing.Frame));
    }

    public void Dispose() => _size.Dispose();
}
