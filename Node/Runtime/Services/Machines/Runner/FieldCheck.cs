using Wetware.Protocol.Machines;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// The comparison of a JSON machine's fields with those of its loaded snapshot, while the machine goes on. It needs something that stays as
/// it was at the snapshot: the application's copy of the state, or else a hash of the fields.
/// </summary>
/// <param name="BytesMax">A state whose JSON is larger needs no comparison.</param>
/// <param name="Copy">The copy; null if the application makes none.</param>
/// <param name="Hash">The hash; null if there is a copy, or if the state could not be hashed.</param>
internal sealed record FieldCheck(int BytesMax, IObjectState? Copy, ulong? Hash)
{
    /// <summary>Whether no hash was tried, because the last snapshot was too large.</summary>
    public bool IsSkipped { get; init; }

    /// <summary>Whether the loaded state certainly has all fields. If not, it may still lack nothing that matters.</summary>
    public bool Proves(IObjectState loaded) => (Copy?.HashFields(BytesMax) ?? Hash) is { } hash && hash == loaded.HashFields(BytesMax);
}
