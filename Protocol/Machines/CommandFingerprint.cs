namespace Wetware.Protocol.Machines;

/// <summary>
/// Tells a retry from another command with the same idempotency key. It has 24 bits for the command's type, and 40 for its values.
/// </summary>
/// <remarks>
/// A handler sends Pay(40) with the key "a", and dies. A new build gets the message again, and sends Pay(40, Currency: "EUR"). The hashes of
/// the values differ, and cannot show why. So between different declarations of the type, the key alone decides.
/// </remarks>
internal static class CommandFingerprint
{
    private const ulong ValueBits = (1UL << 40) - 1;

    /// <summary>Never returns 0.</summary>
    public static ulong Of(ulong schema, ulong values) => (schema & ~ValueBits) | (values & ValueBits) | 1;

    public static bool CanBeRepeat(ulong first, ulong next) => first == next || (first & ~ValueBits) != (next & ~ValueBits);
}
