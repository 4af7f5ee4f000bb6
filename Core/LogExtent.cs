namespace Wetware.Core;

/// <summary>A range of a buffer whose bytes are also stored, durably, in the write-ahead log.</summary>
/// <param name="Start">The start of the range.</param>
/// <param name="Length">Its length.</param>
/// <param name="Position">The position of those bytes in the log.</param>
internal readonly record struct LogExtent(int Start, int Length, LogPosition Position);
