using Wetware.Protocol;

namespace Wetware.Host.Consensus.Proposals;

/// <summary>How the caller of a command or a query gets its reply.</summary>
/// <param name="Reply">Receives the bytes; null to allocate a new array for them. Borrowed until the call ends.</param>
/// <param name="Resumption">Where the caller continues.</param>
internal readonly record struct Recipient(PooledBuffer? Reply, Resumption Resumption)
{
    /// <summary>Copies a reply to the recipient's memory.</summary>
    public ReadOnlyMemory<byte> Keep(ReadOnlySpan<byte> reply) => Reply is null ? Core.LargeArrays.Copy(reply) : Reply.Set(reply);
}
