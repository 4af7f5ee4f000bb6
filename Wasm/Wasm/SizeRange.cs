namespace Wetware.Wasm;

/// <summary>The declared size of a memory (in pages of 64 KiB) or table (in elements). Invariant: Minimum is at most Maximum.</summary>
/// <param name="Minimum">The initial size.</param>
/// <param name="Maximum">The largest size; null if the module sets none.</param>
internal readonly record struct SizeRange(uint Minimum, uint? Maximum)
{
    /// <summary>Whether an object with this declared range and this current size can be imported as <paramref name="wanted"/>.</summary>
    internal bool Satisfies(uint size, SizeRange wanted) =>
        size >= wanted.Minimum && (wanted.Maximum is not { } limit || (Maximum is { } own && own <= limit));
}
