namespace Wetware.Linearizability.Exploring;

/// <summary>How far a run has got with disposing of its object.</summary>
internal enum Disposal
{
    /// <summary>It has not begun, or it has ended well.</summary>
    None,
    Unfinished,
    Threw,
}
