using Wetware.Core;

namespace Wetware.Testing.Simulations;

/// <summary>What a member has promised to others.</summary>
/// <param name="Last">Up to where it holds the log.</param>
/// <param name="LastTerm">Of which term the entry there is.</param>
/// <param name="Term">The last term in which it may have voted.</param>
internal readonly record struct Promises(LogIndex Last, Term LastTerm, Term Term);
