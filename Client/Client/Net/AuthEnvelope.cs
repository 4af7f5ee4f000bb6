using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using Wetware.Core;
using Wetware.Core.Identity;

namespace Wetware.Client.Net;

/// <summary>
/// Creates and checks the challenge of a login, and its answer. The answer is a signed envelope with the domain <c>ww.auth</c> and payload
/// type <c>de ea</c>. A challenge consists of 32 random bytes, the connection's channel binding (a hash of both TLS certificates), the
/// server's peer id and its namespace. So a malicious server cannot forward another server's challenge to a client, and then log in there
/// with the client's answer.
/// </summary>
internal static class AuthEnvelope
{
    private const string Domain = "ww.auth";
    private const int NonceBytes = 32;
    private const int ServerAt = NonceBytes + ChannelBinding.Size;

    private static ReadOnlySpan<byte> PayloadType => [0xde, 0xea];

    public static byte[] NewChallenge(in PeerId server, string ns, in ChannelBinding binding) =>
        [
            .. RandomNumberGenerator.GetBytes(NonceBytes),
            .. binding.Bytes,
            (byte)server.Length,
            .. server.Bytes,
            .. Encoding.UTF8.GetBytes(ns),
        ];

    /// <summary>The server that a challenge names; none if it is invalid.</summary>
    public static PeerId ServerOf(ReadOnlySpan<byte> challenge) =>
        challenge.Length > ServerAt
        && challenge.Length > ServerAt + challenge[ServerAt]
        && PeerId.TryFromBytes(challenge.Slice(ServerAt + 1, challenge[ServerAt]), out var server)
            ? server
            : PeerId.None;

    /// <summary>Answers a challenge, if it belongs to the expected server and connection.</summary>
    /// <param name="key">The key that answers.</param>
    /// <param name="challenge">The challenge from the other side.</param>
    /// <param name="expected">The expected server; <see cref="PeerId.None"/> if its id is unknown.</param>
    /// <param name="ns">The expected namespace.</param>
    /// <param name="binding">The binding of the connection on this side.</param>
    /// <exception cref="InvalidDataException">The challenge belongs to another server or connection, and was forwarded.</exception>
    public static byte[] Answer(PeerKey key, ReadOnlySpan<byte> challenge, in PeerId expected, string ns, in ChannelBinding binding)
    {
        if (challenge.Length < ServerAt + 1 || challenge.Length < ServerAt + 1 + challenge[ServerAt])
        {
            throw new InvalidDataException("the login challenge is cut short");
        }

        var server = challenge.Slice(ServerAt + 1, challenge[ServerAt]);
        if (!expected.IsNone && !server.SequenceEqual(expected.Bytes))
        {
            throw new InvalidDataException("the login challenge belongs to another peer than the dialed one");
        }

        if (!challenge.Slice(NonceBytes, ChannelBinding.Size).SequenceEqual(binding.Bytes))
        {
            throw new InvalidDataException("the login challenge belongs to another connection");
        }

        if (!challenge[(ServerAt + 1 + server.Length)..].SequenceEqual(Encoding.UTF8.GetBytes(ns)))
        {
            throw new InvalidDataException($"the peer belongs to another namespace than '{ns}'");
        }

        return Envelope.Seal(key, Domain, PayloadType, challenge);
    }

    /// <summary>Checks an answer to a challenge.</summary>
    public static bool TryVerify(
        ReadOnlySpan<byte> answer,
        ReadOnlySpan<byte> challenge,
        [NotNullWhen(true)] out PublicKey? account,
        [NotNullWhen(false)] out string? fault
    )
    {
        account = null;
        if (!Envelope.TryOpen(answer, Domain, PayloadType, out var envelope, out var why))
        {
            fault = $"the answer is not a valid envelope ({why})";
            return false;
        }

        if (!CryptographicOperations.FixedTimeEquals(envelope.Payload.Span, challenge))
        {
            fault = "the answer belongs to another challenge";
            return false;
        }

        (account, fault) = (envelope.Signer, null);
        return true;
    }
}
