namespace Wetware.Queue.Messages;

/// <summary>
/// The messages that have become dead letters without a handler that logs it, as when a lease has expired. This is not replicated state.
/// </summary>
/// <param name="Count">Their number.</param>
/// <param name="Queue">The name of the last one's queue; null if there is none.</param>
/// <param name="Offset">Its offset.</param>
internal readonly record struct UnloggedDeaths(long Count, byte[]? Queue, ulong Offset);
