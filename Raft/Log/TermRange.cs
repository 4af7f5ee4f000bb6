using Wetware.Core;

namespace Wetware.Raft.Log;

/// <summary>Consecutive entries that are known to have one term.</summary>
/// <param name="Term">Their term.</param>
/// <param name="First">The first index.</param>
/// <param name="Last">The last index.</param>
internal readonly record struct TermRange(Term Term, LogIndex First, LogIndex Last);
