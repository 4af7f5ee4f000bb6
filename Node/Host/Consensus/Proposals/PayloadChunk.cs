namespace Wetware.Host.Consensus.Proposals;

/// <summary>
/// Allocates payloads from larger arrays, so that a small command needs no array of its own. The log releases entries in order, and
/// therefore whole chunks.
/// </summary>
internal static class PayloadChunk
{
    private const int Bytes = 32 << 10;

    // Larger payloads would waste the rest of a chunk, or keep it alive for long.
    private const int SmallMax = 1 << 10;

    [ThreadStatic]
    private static Memory<byte> t_rest;

    public static Memory<byte> Take(int bytes)
    {
        if (bytes > SmallMax)
        {
            return new byte[bytes];
        }

        if (t_rest.Length < bytes)
        {
            t_rest = new byte[Bytes];
        }

        var taken = t_rest[..bytes];
        t_rest = t_rest[bytes..];
        return taken;
    }
}
