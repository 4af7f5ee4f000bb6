namespace Wetware.Protocol.Machines;

/// <summary>The objects that are the state of a machine, or a copy of them.</summary>
internal interface IObjectState
{
    /// <summary>The digest that Wetware computes, whether or not the application has its own.</summary>
    ulong? Digest();

    void Save(Stream output);

    /// <summary>
    /// Compares the state with a reloaded copy. Returns false if its snapshot would exceed a size, so that nothing is known.
    /// </summary>
    /// <param name="bytesMax">That size.</param>
    /// <param name="loss">What a snapshot would lose, and the remedy; null if nothing.</param>
    bool TryVerify(int bytesMax, out string? loss);

    /// <summary>
    /// Hashes every field. If a state has the same hash after a load, <see cref="TryVerify"/> would find no loss. The hash means nothing in
    /// another process.
    /// </summary>
    /// <returns>Null if the state cannot be hashed, or has more than about that many bytes.</returns>
    ulong? HashFields(int bytesMax);
}
