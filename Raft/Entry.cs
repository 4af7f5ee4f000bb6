using System.Runtime.CompilerServices;
using Wetware.Core;

namespace Wetware.Raft;

/// <summary>
/// An entry of the replicated log. The consensus code passes payloads on by reference: it neither copies nor changes them. The caller must
/// not change the bytes as long as the log may contain the entry. An ordinary array that is never reused satisfies that; a pooled one does
/// not.
/// </summary>
/// <param name="Term">The term of the leader that created the entry; zero in a proposal.</param>
/// <param name="Index">The index in the log; zero in a proposal.</param>
/// <param name="Type">How the payload is interpreted.</param>
/// <param name="Data">The payload. The core only reads it for configuration changes.</param>
public readonly record struct Entry(Term Term, LogIndex Index, EntryType Type, ReadOnlyMemory<byte> Data)
{
    /// <summary>Creates a proposal with a command for the state machine.</summary>
    public Entry(ReadOnlyMemory<byte> data)
        : this(default, default, EntryType.Normal, data) { }

    /// <summary>Whether the payload is a configuration change.</summary>
    public bool IsConfChange => Type is EntryType.ConfChange or EntryType.ConfChangeV2;

    /// <summary>
    /// The size of the entry for the limits on messages and on entries being applied, in bytes. It is the size in etcd/raft's protocol
    /// buffer encoding, so that this library and etcd/raft split batches at the same entry. That encoding omits the type of a normal entry.
    /// </summary>
    public ulong EncodedBytes
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get
        {
            var bytes = (Type == EntryType.Normal ? 0UL : 2) + 1 + VarintBytes(Term.Value) + 1 + VarintBytes(Index.Value);
            return Data.Length == 0 ? bytes : bytes + 1 + VarintBytes((ulong)Data.Length) + (ulong)Data.Length;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong VarintBytes(ulong value) => ((ulong)System.Numerics.BitOperations.Log2(value | 1) / 7) + 1;
}
