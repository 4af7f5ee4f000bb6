namespace Wetware.Linearizability.Engine;

/// <summary>An operation in the form for the search.</summary>
/// <param name="Position">Its position in the history.</param>
/// <param name="Call">Its interned call.</param>
/// <param name="IsRead">Whether the call changes nothing.</param>
/// <param name="Slot">The position of the bit that stands for it in the search's state while it is in progress.</param>
/// <param name="After">The number of an operation with a return that it must follow although their times overlap; or -1.</param>
internal readonly record struct ScheduledCall(int Position, int Call, bool IsRead, int Slot, int After);
