using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Keys;

/// <summary>What a leaf of the key tree stores in front of a key and its small (inline) value.</summary>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal struct KeyRecord
{
    /// <summary>The low bits of the packed lengths, which hold the key's length. The other 21 bits hold that of a small value.</summary>
    private const int KeyLengthBits = 11;

    /// <summary>Where the value is among the <see cref="LargeValues"/>; empty if it is not there.</summary>
    public PayloadLocation Large;

    public ulong ValueHash;

    /// <summary>The revision of the last change, at least 1.</summary>
    public ulong Revision;

    /// <summary>When the key is deleted, in Unix milliseconds; 0 for never.</summary>
    public ulong Expires;

    /// <summary>The account that created the key; 0 for the cluster itself.</summary>
    public uint Account;

    private uint _lengths;

    /// <summary>The length of the value if it is stored inline; 0 if it is <see cref="Large"/>.</summary>
    public readonly int SmallLength => (int)(_lengths >> KeyLengthBits);

    public readonly int KeyLength => (int)_lengths & ((1 << KeyLengthBits) - 1);

    public readonly int ValueLength => SmallLength + Large.Length;

    /// <summary>When the key expires, in Unix milliseconds; <c>ulong.MaxValue</c> for never.</summary>
    public readonly ulong End => Expires == 0 ? ulong.MaxValue : Expires;

    /// <summary>The location and hash of a large value, wrapped as a message because the payload store takes messages.</summary>
    public readonly Message AsMessage => new() { Payload = Large, PayloadHash = (uint)ValueHash };

    public void SetLengths(int key, int small)
    {
        _lengths = ((uint)small << KeyLengthBits) | (uint)key;
        Invariant.Check(KeyLength == key && SmallLength == small);
    }
}
