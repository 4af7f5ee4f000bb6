namespace Wetware.Queue;

/// <summary>The slot of a key with its value. Invariant: <see cref="Revision"/> is 0 if and only if the slot is free.</summary>
internal struct KeyRecord
{
    public Block Key;

    /// <summary>The value, unless it is <see cref="Large"/>.</summary>
    public Block Value;

    /// <summary>Where the value is among the <see cref="LargeValues"/>; empty if it is not there.</summary>
    public PayloadPlace Large;

    public ulong ValueHash;

    /// <summary>The revision of the last change.</summary>
    public ulong Revision;

    /// <summary>When the key is deleted, in Unix milliseconds; 0 for never.</summary>
    public ulong Expires;

    /// <summary>The part of the digest that comes from this key.</summary>
    public ulong Hash;

    /// <summary>The next free slot; 0 at the end.</summary>
    public int Next;

    /// <summary>Who created the key; 0 for the cluster itself.</summary>
    public uint Account;

    public readonly int ValueLength => Value.Length + Large.Length;

    /// <summary>What the store of payloads needs to find and verify a large value.</summary>
    public readonly Message AsMessage => new() { Payload = Large, PayloadHash = (uint)ValueHash };
}
