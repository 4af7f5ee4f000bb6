using Wetware.Client;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Tests.Values;

/// <summary>Hashes that logs, snapshots and other replicas have. Release 0.8.0 has computed these numbers, and they never change.</summary>
public sealed class ReleasedHashTests
{
    [Fact]
    public void Each_hash_is_that_of_the_release()
    {
        Check(new Plain(1, "é"), 0x7da462f4ba5b469f, 0x41df0b694027cc66, 0x74ffccc650733a33, 0x62e8991c374deb9c);
        Check(new Inits { S = "a" }, 0xb2b95390ed5fdb2e, 0x5c41e9f70133886d, 0xe89413214d7b14e9, 0x4261204465589d02);
        Check(new Colored(Color.Blue, Color.Red), 0x46edc7e7ba12cf21, 0x90293ca745f050a8, 0x4b0d94e83e236598, 0xf8303eeb61827223);
        Check<List<Figure>>(
            [new Circle(1), new Ring(2, 1)],
            0xaec512656a56f00c,
            0xd153f71578167403,
            0xd4f7df4d219cb821,
            0x0bd808a7852bf05b
        );
        Check(new OverField().Add(3), 0xfbc25fa051f0ac9a, 0xdad7bc7beab53492, 0x4837be00e0e7407e, 0x83ff3319cfa4b099);
        Check(new Channels(), 0x84ccb3ad473ad7af, 0xdd3bebc42eeec0ce, 0xc533bc2c530f1d66, 0xf1afcc099c27397d);
        Check(new Omits { N = 0 }, 0x2540ab21d643b6fb, 0x6fc2a7162dae495c, 0x0000000000000000, 0xfbfe672a3ae83a90);
        Check(new Credit { ByName = { ["Ann"] = 2 } }, 0xe5d16d94d0be7bf6, 0xfae49a18e2ffff19, 0xa82e2913fda9be18, 0x06e32d6f7a18bd36);
        Check(new Money(1.50m), 0x25150f3105e4ea6d, 0x52aa0c3fd12fb404, 0x528c40f09508c3d6, 0xd15af7164b1a0fec);
        Check(new Tree(1, new(2, null)), 0xdeec99de3b699b89, 0x2595c5ade936e3c2, 0xbba6dd0bd7183bb5, 0x9c71260d8d2e3c7d);
        Check(
            new Times(DateTimeOffset.UnixEpoch, new(5), new(2030, 1, 1), new("urn:b")),
            0x993df6198ceccccb,
            0x1104f6a46e7723a2,
            0xac9b247019a0582b,
            0xeb372e073488c754
        );
    }

    /// <param name="value">The value.</param>
    /// <param name="schema">Is in the fingerprint of a command with an idempotency key.</param>
    /// <param name="format">Is in the summary of a publish with one.</param>
    /// <param name="earlier">The digest of a state with the value, below cluster level 9.</param>
    /// <param name="members">The sum of the hashes of its members, from that level on.</param>
    private static void Check<T>(T value, ulong schema, ulong format, ulong earlier, ulong members)
    {
        var digest = PayloadJson.Default.MessagesOf(typeof(T))!.Digest;
        var machine = new Echo<int, T>(_ => value);
        machine.State.Value = value;
        var before = machine.Digest()!.Value;
        ((IObjectMachine)machine).Codec!.IsWhole = true;
        Assert.Equal(
            (typeof(T), schema, format, earlier, members),
            (typeof(T), digest.Schema, digest.Format, before, machine.Digest()!.Value)
        );
    }
}
