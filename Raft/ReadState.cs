using Wetware.Core;

namespace Wetware.Raft;

/// <summary>
/// The answer to a request for a read index: once the state machine has applied up to <paramref name="Index"/>, the read with this
/// <paramref name="Context"/> is linearizable (Ongaro 2014, section 6.4).
/// </summary>
/// <param name="Index">The index up to which the state machine must apply entries before the read.</param>
/// <param name="Context">The number from the request.</param>
public readonly record struct ReadState(LogIndex Index, ulong Context);
