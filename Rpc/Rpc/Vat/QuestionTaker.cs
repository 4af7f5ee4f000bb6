using Wetware.Rpc.Hooks;

namespace Wetware.Rpc.Vat;

/// <summary>A question (a call that this side sent) whose results come from a tail call that the peer made back to this side.</summary>
/// <param name="QuestionId">Its id.</param>
/// <param name="Question">Its entry in the question table.</param>
/// <param name="Generation">
/// The entry's use count when this record was created, which shows whether the pooled entry has been reused since.
/// </param>
internal sealed record QuestionTaker(uint QuestionId, Question Question, uint Generation) : Taker;
