using Wetware.Core;

namespace Wetware.Raft.Log;

/// <summary>A log entry that this member has or may have acknowledged, and can no longer read from its disk.</summary>
/// <param name="Index">Its index.</param>
/// <param name="Term">Its term; null if it is unknown.</param>
/// <param name="Length">The size of its payload in bytes, if its term is known.</param>
internal readonly record struct UnknownEntry(LogIndex Index, Term? Term, int Length);
