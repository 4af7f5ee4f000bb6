using Wetware.Core.Identity;
using Wetware.Membership.Gossip;

namespace Wetware.Membership.Tests.Gossip;

/// <summary>What endpoints with real keys allocate for their ticks and frames, through their public API.</summary>
public sealed class AllocationTests
{
    private const int Nodes = 8;

    [Theory]
    [InlineData(0.0)]
    [InlineData(0.02)]
    public void Frames_allocate_nothing_while_the_members_stay_the_same(double loss)
    {
        using var cluster = new Cluster(seed: 1);
        for (var n = 0; n < Nodes; n++)
        {
            cluster.Start(n, n == 0 ? null : 0);
        }

        cluster.Run(10_000);
        Assert.True(cluster.IsWhole(Nodes));
        var endpoints = cluster.Nodes.OfType<GossipEndpoint>().ToArray();
        var byPeer = endpoints.ToDictionary(static node => node.Node.Own.Record.Peer);
        var (now, prng) = (cluster.Now, new Core.Prng(1));
        var exchanges = endpoints.Sum(static node => node.Counters.ExchangesDone);

        // A list that grows beyond its largest size so far allocates once, and so does the first frame between two members. So the
        // median of the later rounds counts.
        var rounds = Enumerable.Range(0, 45).Select(_ => Round()).ToArray()[30..].Order().ToArray();
        Assert.True(rounds[rounds.Length / 2] is (0, > 1000), string.Join(", ", rounds));
        Assert.True(endpoints.Sum(static node => node.Counters.ExchangesDone) > exchanges + (rounds.Length * Nodes));

        (long Bytes, int Frames) Round()
        {
            var (before, frames) = (GC.GetAllocatedBytesForCurrentThread(), 0);
            for (var end = now + 60_000; now < end; )
            {
                now += 50;
                foreach (var node in endpoints)
                {
                    node.Tick(now);
                }

                while (Deliver() is > 0 and var count)
                {
                    frames += count;
                }
            }

            return (GC.GetAllocatedBytesForCurrentThread() - before, frames);
        }

        int Deliver()
        {
            var frames = 0;
            foreach (var node in endpoints)
            {
                for (; node.TryTakeOutgoing(out var frame); frames++)
                {
                    if (!prng.Chance(loss))
                    {
                        byPeer[frame.To!.Peer].Receive(frame.Bytes, now);
                    }
                }
            }

            return frames;
        }
    }

    /// <summary>The manual states these figures.</summary>
    [Fact]
    public void A_new_message_allocates_its_own_copy_and_what_its_signature_needs()
    {
        using var cluster = new Cluster(seed: 1);
        var (sender, receiver) = (cluster.Start(0), cluster.Start(1, seed: 0));
        cluster.Run(10_000);
        var (key, data) = (cluster.Key(0), new byte[100]);
        var signature = key.Sign(data);
        var frame = ReadOnlyMemory<byte>.Empty;

        var signing = Median(() => key.Sign(data));
        var verifying = Median(() => Assert.True(PublicKey.TryParse(key.Public.Encoded, out var signer) && signer.Verify(data, signature)));
        var sending = Median(Publish);
        var receiving = Median(() => receiver.Receive(frame, cluster.Now), before: Publish);
        var figures = $"signing {signing}, verifying {verifying}, sending {sending}, receiving {receiving}";
        TestContext.Current.TestOutputHelper!.WriteLine(figures);
        Assert.True(receiver.TryTakeMessage(out _));
        Assert.True(sending - signing <= 1_000 && receiving - verifying <= 1_000, figures);

        void Publish()
        {
            sender.Publish("news", data, cluster.Now);
            Assert.True(sender.TryTakeOutgoing(out var outgoing));
            frame = outgoing.Bytes;
        }
    }

    private static long Median(Action measured, Action? before = null)
    {
        var rounds = new long[21];
        for (var i = 0; i < rounds.Length; i++)
        {
            before?.Invoke();
            var start = GC.GetAllocatedBytesForCurrentThread();
            measured();
            rounds[i] = GC.GetAllocatedBytesForCurrentThread() - start;
        }

        return rounds.Order().ElementAt(rounds.Length / 2);
    }
}
