using Wetware.Capnp;
using Wetware.Rpc.Hooks;

namespace Wetware.Rpc.Vat;

/// <summary>
/// Ends questions, which are the calls that this side has sent. The results come from the peer's Return, or from a tail call that the peer
/// made back to this side. Runs under the connection's lock.
/// </summary>
internal sealed class Returns(Tables tables, Descriptors descriptors, Outbound outbound)
{
    /// <summary>Handles a Return.</summary>
    /// <returns>Whether the message is kept as the results of its question.</returns>
    public bool Receive(RpcMessage message, StructReader body, List<Effect> effects)
    {
        var id = body.GetUInt32(Wire.ReturnAnswerId);
        if (!tables.Questions.TryGet(id, out var question) || question.IsReturned)
        {
            throw new ProtocolException($"a return for question {id}, which is not open");
        }

        var brings = !question.IsFinished && body.GetUInt16(Wire.ReturnTag) == Wire.Results;
        if (brings)
        {
            // Read the capabilities of the results before those of the parameters are released, because the results may refer to the same
            // exports.
            message.UsePayload(body.GetPointer(Wire.ReturnPayload).GetStruct());
            descriptors.Read(message);
        }

        if (!body.GetBool(Wire.ReturnKeepParamCaps))
        {
            foreach (var export in question.ParamExports)
            {
                descriptors.Release(export, 1, effects);
            }
        }

        question.ParamExports.Clear();
        if (question.IsFinished)
        {
            // The caller canceled, and Finish was sent. The peer has released the capabilities of these results.
            outbound.FreeQuestion(id, question);
            return false;
        }

        return Conclude(id, question, message, body, effects);
    }

    private bool Conclude(uint id, Question question, RpcMessage message, StructReader body, List<Effect> effects)
    {
        switch (body.GetUInt16(Wire.ReturnTag))
        {
            case Wire.Results:
                End(id, question, message, null, body.GetBool(Wire.ReturnNoFinishNeeded), effects);
                return true;
            case Wire.ResultsException:
                var error = Wire.ReadException(body.GetPointer(Wire.ReturnPayload).GetStruct());
                End(id, question, null, error, body.GetBool(Wire.ReturnNoFinishNeeded), effects);
                return false;
            case Wire.Canceled:
                End(id, question, null, new RpcException("the peer canceled the call"), false, effects);
                return false;
            case Wire.ResultsSentElsewhere:
                if (!question.IsTail)
                {
                    throw new ProtocolException($"the results of question {id} were sent elsewhere without a request");
                }

                // The peer still resolves pipelined calls through this question. So the question stays open until the peer's call, which
                // this tail call answers, has ended.
                question.IsReturned = true;
                question.Call?.IsAnsweredElsewhere = true;
                return false;
            case Wire.TakeFromOtherQuestion:
                TakeFromOther(id, question, body.GetUInt32(Wire.ReturnOtherQuestion), effects);
                return false;
            default:
                End(
                    id,
                    question,
                    null,
                    new RpcException(RpcErrorType.Unimplemented, "the peer sent a return of an unsupported kind"),
                    false,
                    effects
                );
                return false;
        }
    }

    /// <summary>Answers a question with the results of a call from the peer, unless the question has ended.</summary>
    public void Taken(QuestionTaker taker, RpcMessage? results, RpcException? error, List<Effect> effects)
    {
        if (
            tables.Questions.TryGet(taker.QuestionId, out var question)
            && ReferenceEquals(question, taker.Question)
            && question.Generation == taker.Generation
        )
        {
            End(taker.QuestionId, question, results, error, noFinishNeeded: false, effects);
        }
        else if (results is not null)
        {
            effects.Add(new Effect(EffectKind.Drop, results));
        }
    }

    /// <summary>Ends a question after its outcome has arrived.</summary>
    public void End(uint id, Question question, RpcMessage? results, RpcException? error, bool noFinishNeeded, List<Effect> effects)
    {
        foreach (var pipeline in question.Pipelines)
        {
            var target = results is null ? new BrokenHook(error!) : results.GetHook(pipeline.Path);
            if (outbound.Redirect(pipeline, target, question.IsReturned, effects) is { } gate)
            {
                results = Gated(results!, pipeline.Path, gate, effects);
            }
        }

        if (question.Call is { } call)
        {
            effects.Add(results is null ? new Effect(EffectKind.Fail, call, error) : new Effect(EffectKind.Complete, call, results));
        }
        else if (results is not null)
        {
            effects.Add(new Effect(EffectKind.Drop, results));
        }

        if (noFinishNeeded)
        {
            outbound.FreeQuestion(id, question);
        }
        else
        {
            outbound.Finish(id, question, releaseResultCaps: false, isReturned: true);
        }
    }

    // Replaces a capability in the results by the promise of its embargo, in which new calls wait until earlier ones have arrived. The
    // results may be passed on to a caller whose call was forwarded and that has made pipelined calls. That caller sees a single reference,
    // so calls through the results must not bypass the embargo.
    private static RpcMessage Gated(RpcMessage results, PipelinePath path, PromiseHook gate, List<Effect> effects)
    {
        if (results.IsBuilder)
        {
            // Change a copy. The original results still serve the peer's pipelined calls, which the embargo is waiting for and must not
            // delay.
            var copy = results.CopyResults();
            effects.Add(new Effect(EffectKind.Drop, results));
            results = copy;
        }

        results.ReplaceHook(path, gate);
        return results;
    }

    private void TakeFromOther(uint id, Question question, uint other, List<Effect> effects)
    {
        if (!tables.Answers.TryGet(other, out var answer) || !answer.KeepsResults || answer.IsTaken)
        {
            throw new ProtocolException($"question {id} refers to the results of question {other}, which keeps none");
        }

        question.IsReturned = true;
        answer.IsTaken = true;
        answer.AddOwner();
        effects.Add(new Effect(EffectKind.TakeResults, answer, new QuestionTaker(id, question, question.Generation)));
    }
}
