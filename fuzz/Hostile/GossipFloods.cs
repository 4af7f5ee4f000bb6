using Wetware.Membership.Gossip;
using Wetware.Membership.Gossip.Pex;

namespace Wetware.Fuzz.Hostile;

/// <summary>Frames of a member with a valid key that consist of one kind of content, for each field in gossip.capnp.</summary>
internal static class GossipFloods
{
    /// <summary>Items in one frame. A full datagram has about as many.</summary>
    private const int Items = 30;

    /// <summary>Fills in a frame. The arguments are the frame, random numbers, and the member's own record.</summary>
    public static Dictionary<string, Action<Frame, Func<ulong>, SignedRecord>> All { get; } =
        new()
        {
            ["ping"] = static (frame, next, _) => frame.Ping = (uint)next() | 1,
            ["ack"] = static (frame, next, _) => frame.Ack = (uint)next() | 1,
            ["fingerprint"] = static (frame, next, _) => (frame.Fingerprint, frame.ViewCount) = ((uint)next(), (uint)next() | 1),
            ["prune"] = static (frame, _, _) => frame.Prune = true,
            ["graft"] = static (frame, _, _) => frame.Graft = true,
            ["pullAt"] = static (frame, next, _) => frame.PullAt = (uint)(next() % 4) + 1,
            ["pageNext"] = static (frame, next, _) => frame.PageNext = (uint)next() | 1,
            ["records"] = static (frame, _, own) => frame.Records.AddRange([own, own]),
            ["words"] = static (frame, next, own) =>
                frame.Words.AddRange(Many(() => new Word((WordKind)(next() % 5), Name(next, own), next() % 9, (uint)next()))),
            ["have"] = static (frame, next, own) => frame.Have.AddRange(Many(() => new Digest(Name(next, own), (uint)next()))),
            ["want"] = static (frame, next, own) => frame.Want.AddRange(Many(() => Name(next, own))),
            ["sync"] = static (frame, next, _) =>
                frame.Sync.AddRange(Many(() => new SyncRange((int)(next() % 3), next() % 16, new uint[SyncRange.FanOut], [])).Take(10)),
            ["messagesHave"] = static (frame, next, _) => frame.MessagesHave.AddRange(Many(() => new MessageId(next(), next()))),
            ["messagesWant"] = static (frame, next, _) => frame.MessagesWant.AddRange(Many(() => new MessageId(next(), next()))),
            ["samples"] = static (frame, next, own) =>
            {
                frame.Samples.AddRange([new Sample(new Digest(own.Tail, (uint)own.Record.Seq), next() % 9, own)]);
                frame.IsSampleAnswer = next() % 2 == 0;
            },
        };

    private static IEnumerable<T> Many<T>(Func<T> make) => Enumerable.Range(0, Items).Select(_ => make());

    /// <summary>Returns the short name by which gossip refers to a peer: usually a random one, and sometimes the attacker's own.</summary>
    private static ulong Name(Func<ulong> next, SignedRecord own) => next() % 4 == 0 ? own.Tail : next();
}
