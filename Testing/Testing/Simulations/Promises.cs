using Wetware.Core;

namespace Wetware.Testing.Simulations;

/// <summary>What a member has promised to others through its acknowledgements and votes.</summary>
/// <param name="Last">The index up to which the member holds the log.</param>
/// <param name="LastTerm">The term of the entry at that index.</param>
/// <param name="Term">The last term in which it may have voted.</param>
internal readonly record struct Promises(LogIndex Last, Term LastTerm, Term Term);
