using System.Buffers;

namespace Wetware.Raft.Driver.Wire;

/// <summary>
/// The first bytes in each direction of a connection. They say what follows, so that both ends can name a mismatch of their settings.
/// </summary>
internal static class Preamble
{
    /// <summary>Frames follow. The last byte is the version of the protocol.</summary>
    public static ReadOnlySpan<byte> Frames => "WW-RAFT\u0002"u8;

    /// <summary>The TLS of a secret follows, and <see cref="Frames"/> within it.</summary>
    public static ReadOnlySpan<byte> Tls => "WW-SECRT"u8;

    /// <summary>Removes <see cref="Frames"/> from the start of a connection's bytes. Returns false if it has not arrived yet.</summary>
    /// <exception cref="InvalidDataException">The peer speaks another protocol or version, or wants a secret.</exception>
    public static bool TrySkip(ref ReadOnlySequence<byte> input)
    {
        if (input.Length < Frames.Length)
        {
            return false;
        }

        Span<byte> start = stackalloc byte[Frames.Length];
        input.Slice(0, start.Length).CopyTo(start);
        Require(Frames, start);
        input = input.Slice(start.Length);
        return true;
    }

    /// <exception cref="InvalidDataException">The peer has sent another preamble than the expected one.</exception>
    public static void Require(ReadOnlySpan<byte> expected, ReadOnlySpan<byte> received)
    {
        if (!received.SequenceEqual(expected))
        {
            throw new InvalidDataException(Explain(received));
        }
    }

    private static string Explain(ReadOnlySpan<byte> received)
    {
        if (received.SequenceEqual(Tls))
        {
            return "it demands a secret, and this member is Open; give all members the same Secret";
        }

        if (received.SequenceEqual(Frames))
        {
            return "it is Open, and shows no secret; give all members the same Secret";
        }

        if (!received.StartsWith(Frames[..^1]))
        {
            return "it does not speak the protocol of a Raft member; check its address, and that both set Secure or neither";
        }

        var release = received[^1] == 1 ? "Wetware 0.9.0" : "a later release of Wetware";
        return $"it runs {release}, with version {received[^1]} of the protocol in place of {Frames[^1]}; "
            + "stop all members, and start them with the same release";
    }
}
