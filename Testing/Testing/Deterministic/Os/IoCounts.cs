namespace Wetware.Testing.Deterministic.Os;

/// <summary>What the programs of a host have asked of its disk, of TCP and of its memory.</summary>
/// <param name="BytesWritten">Bytes that were written to files.</param>
/// <param name="Syncs">Syncs of files and folders, and writes that include one.</param>
/// <param name="BytesSent">Bytes that were sent.</param>
/// <param name="Sends">Calls that have sent something. Each is at least one packet.</param>
/// <param name="BytesCopied">Bytes that managed code has copied in memory, in pieces above 2 KiB. Smaller copies are not seen.</param>
internal readonly record struct IoCounts(long BytesWritten = 0, long Syncs = 0, long BytesSent = 0, long Sends = 0, long BytesCopied = 0)
{
    public static IoCounts operator +(IoCounts one, IoCounts other) =>
        new(
            one.BytesWritten + other.BytesWritten,
            one.Syncs + other.Syncs,
            one.BytesSent + other.BytesSent,
            one.Sends + other.Sends,
            one.BytesCopied + other.BytesCopied
        );
}
