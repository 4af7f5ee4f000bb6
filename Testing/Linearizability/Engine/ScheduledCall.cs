namespace Wetware.Linearizability.Engine;

/// <summary>An operation of a history, prepared for the search for a linearization.</summary>
/// <param name="Position">Its position among the operations that are searched.</param>
/// <param name="Call">The id of its input and output. Equal calls share an id.</param>
/// <param name="IsRead">Whether the call changes nothing.</param>
/// <param name="Slot">
/// The position of the bit that stands for it in the search's state while it is in progress. For an operation with an unknown outcome, it
/// is instead the index of the previous interchangeable one in <c>Schedule.Open</c>, or -1.
/// </param>
/// <param name="After">
/// The index in <c>Schedule.Returned</c> of its client's previous call, if that returned exactly when this one was invoked; or -1.
/// </param>
internal readonly record struct ScheduledCall(int Position, int Call, bool IsRead, int Slot, int After);
