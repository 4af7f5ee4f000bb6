namespace Wetware.Core;

/// <summary>A range of a buffer whose bytes are also stored, durably, in the write-ahead log.</summary>
/// <param name="Start">The offset of the range in the buffer.</param>
/// <param name="Length">The length of the range in bytes.</param>
/// <param name="Position">The position of those bytes in the log.</param>
internal readonly record struct LogExtent(int Start, int Length, LogPosition Position);
