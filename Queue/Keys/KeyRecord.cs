using System.Runtime.InteropServices;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Keys;

/// <summary>What a leaf stores in front of a key and its small value.</summary>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal struct KeyRecord
{
    /// <summary>Where the value is among the <see cref="LargeValues"/>; empty if it is not there.</summary>
    public PayloadLocation Large;

    public ulong ValueHash;

    /// <summary>The revision of the last change, at least 1.</summary>
    public ulong Revision;

    /// <summary>When the key is deleted, in Unix milliseconds; 0 for never.</summary>
    public ulong Expires;

    /// <summary>Who created the key; 0 for the cluster itself.</summary>
    public uint Account;

    /// <summary>Bytes of the value, unless it is <see cref="Large"/>.</summary>
    public int SmallLength;

    public ushort KeyLength;

    public readonly int ValueLength => SmallLength + Large.Length;

    /// <summary>When the key is deleted; the largest time for never.</summary>
    public readonly ulong End => Expires == 0 ? ulong.MaxValue : Expires;

    /// <summary>What the store of payloads needs to find and verify a large value.</summary>
    public readonly Message AsMessage => new() { Payload = Large, PayloadHash = (uint)ValueHash };
}
