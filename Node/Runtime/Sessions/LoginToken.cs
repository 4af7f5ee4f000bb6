using System.Buffers.Binary;
using System.Buffers.Text;
using Wetware.Core;
using Wetware.Core.Identity;

namespace Wetware.Host.Sessions;

/// <summary>
/// A bearer token for the HTTP ports of one cluster. A client signs it with its own key, so nodes store nothing for it. It names an
/// account and no rights: admission and policy decide at each request.
/// </summary>
/// <param name="Account">The peer id of the key that signed the token.</param>
/// <param name="End">When it expires.</param>
/// <param name="Certificate">The account's membership certificate; empty if it has none.</param>
internal sealed record LoginToken(PeerId Account, DateTimeOffset End, ReadOnlyMemory<byte> Certificate)
{
    private const string Domain = "ww-http/";

    /// <summary>How long a token lasts unless its user chooses: a working day.</summary>
    public static TimeSpan ValidityDefault => TimeSpan.FromHours(12);

    private static ReadOnlySpan<byte> PayloadType => "token"u8;

    public static string Sign(PeerKey key, string ns, DateTimeOffset end)
    {
        var payload = new byte[sizeof(long) + key.Certificate.Length];
        BinaryPrimitives.WriteInt64BigEndian(payload, end.ToUnixTimeSeconds());
        key.Certificate.CopyTo(payload.AsMemory(sizeof(long)));
        return Base64Url.EncodeToString(Envelope.Seal(key, Domain + ns, PayloadType, payload));
    }

    /// <summary>Reads the header <c>Authorization</c> of a request.</summary>
    /// <exception cref="WetwareException">The header has no valid token.</exception>
    public static LoginToken Read(string header, string ns, TimeProvider time)
    {
        const string Bearer = "Bearer ";
        var token = header.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase)
            ? Open(header[Bearer.Length..], ns) ?? throw Invalid("the token is damaged, or belongs to another namespace")
            : throw Invalid("this node asks for a bearer token; 'ww auth token' prints one");
        return token.End > time.GetUtcNow() ? token : throw Invalid($"the token expired at {token.End:u}");

        static WetwareException Invalid(string why) => new(FailureReason.Invalid, why);
    }

    /// <summary>Checks the signature of a token. Returns null if it is malformed, forged, or for another cluster.</summary>
    public static LoginToken? Open(string text, string ns)
    {
        var bytes = new byte[text.Length];
        if (
            Base64Url.DecodeFromChars(text, bytes, out _, out var length) != System.Buffers.OperationStatus.Done
            || !Envelope.TryOpen(bytes.AsSpan(0, length), Domain + ns, PayloadType, out var envelope, out _)
            || !BinaryPrimitives.TryReadInt64BigEndian(envelope.Payload.Span, out var seconds)
        )
        {
            return null;
        }

        var end = DateTimeOffset.FromUnixTimeSeconds(Math.Clamp(seconds, 0, DateTimeOffset.MaxValue.ToUnixTimeSeconds()));
        return new LoginToken(envelope.Signer.Peer, end, envelope.Payload[sizeof(long)..]);
    }
}
