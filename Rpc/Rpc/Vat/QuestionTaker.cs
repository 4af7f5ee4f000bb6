using Wetware.Rpc.Hooks;

namespace Wetware.Rpc.Vat;

/// <summary>A question of this side that receives the results of a call from the peer.</summary>
/// <param name="QuestionId">Its id.</param>
/// <param name="Question">Its entry.</param>
/// <param name="Generation">The expected generation of the entry.</param>
internal sealed record QuestionTaker(uint QuestionId, Question Question, uint Generation) : Taker;
