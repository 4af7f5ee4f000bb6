using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Wetware.Core;

namespace Wetware.Protocol;

/// <summary>
/// The rules for idempotency keys, which are the same in every API and for every service. A command with such a key stores its result in
/// the same replicated state that it changes, and a repeat of the command gets that result.
/// </summary>
internal static class IdempotencyRules
{
    public const int KeyCharsMax = 255;

    /// <summary>How long a key is remembered. After that time, the same request takes effect again.</summary>
    public static TimeSpan DefaultLifetime => TimeSpan.FromHours(1);

    /// <summary>The hash of a caller's key, which is all that the cluster stores of it.</summary>
    /// <exception cref="WetwareException">The key is empty or too long.</exception>
    public static UInt128 HashOf(string key)
    {
        if (key.Length is 0 or > KeyCharsMax)
        {
            throw new WetwareException(FailureReason.Invalid, $"an idempotency key has 1 to {KeyCharsMax} characters");
        }

        Span<byte> text = stackalloc byte[3 * KeyCharsMax];
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(text[..Encoding.UTF8.GetBytes(key, text)], hash);
        return BinaryPrimitives.ReadUInt128LittleEndian(hash);
    }

    /// <summary>
    /// Combines a key's hash with an account, so that the keys of different accounts do not collide in a table that they share.
    /// </summary>
    public static UInt128 OfAccount(PeerId account, UInt128 hash) => HashOf($"{account} {hash}");
}
