using Wetware.Core;
using Wetware.Raft.Driver.Wire;

namespace Wetware.Raft.Tests.Driver;

/// <summary>Loses, repeats, delays and so reorders frames. Its time is in rounds, of which a tick has several.</summary>
internal sealed class SimNetwork(ulong seed, HashSet<string> marks)
{
    private readonly PriorityQueue<(string To, byte[] Frame), (long Round, long Number)> _onTheWay = new();
    private Prng _random = new(seed);
    private long _round;
    private long _sent;

    public double Loss { get; set; }

    public double Repetition { get; set; }

    /// <summary>The rounds that each frame takes beyond the first, without a change of the order.</summary>
    public int Latency { get; set; }

    public int DelayMax { get; set; }

    /// <summary>Whether frames from the first address to the second are lost.</summary>
    public Func<string, string, bool> IsCut { get; set; } = (_, _) => false;

    /// <summary>Sees each frame before its delivery.</summary>
    public Action<string, byte[]>? Watch { get; set; }

    public void Heal() => (Loss, Repetition, DelayMax, IsCut) = (0, 0, 0, (_, _) => false);

    public void Send(string from, string to, byte[] frame)
    {
        if (IsCut(from, to) || _random.Chance(Loss))
        {
            return;
        }

        var header = Frame.Open(frame, out var fields);
        if (header.Kind == FrameKind.Fetch && (fields.Number(), fields.Number(), fields.Number()).Item3 > 0)
        {
            marks.Add("a snapshot takes several chunks");
        }

        _onTheWay.Enqueue((to, frame), (_round + 1 + Latency + _random.Between(0, DelayMax), _sent++));
        while (_random.Chance(Repetition))
        {
            // A copy can arrive after an election or a restart.
            _onTheWay.Enqueue((to, frame), (_round + 1 + _random.Between(0, _random.Chance(0.2) ? 300 : 10), _sent++));
            marks.Add($"{header.Kind} is repeated");
        }
    }

    public IEnumerable<(string To, byte[] Frame)> NextRound()
    {
        _round++;
        while (_onTheWay.TryPeek(out _, out var due) && due.Round <= _round)
        {
            var next = _onTheWay.Dequeue();
            Watch?.Invoke(next.To, next.Frame);
            yield return next;
        }
    }
}
