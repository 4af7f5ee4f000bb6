using Wetware.Core;
using Wetware.Rpc.Hooks;

namespace Wetware.Rpc.Vat;

/// <summary>
/// Creates the messages of this side: calls, returns, finishes, releases and resolutions. Runs under the connection's lock. A question is a
/// call of this side, and an answer is a call of the peer. An export is a capability that was sent to the peer, and an import is one that
/// was received.
/// </summary>
internal sealed class Outbound(Tables tables, Descriptors descriptors)
{
    /// <summary>Asks for the peer's bootstrap capability.</summary>
    /// <returns>The id of the question. The call must be bound to it before the connection's lock is released.</returns>
    public uint Bootstrap(OutgoingCall call)
    {
        var id = AddQuestion(call);
        tables.SendQueue.Add(RpcMessage.NewBootstrap(id));
        return id;
    }

    /// <summary>Sends a call.</summary>
    /// <param name="target">The target. It must not have been redirected.</param>
    /// <param name="call">The call. This method takes ownership of its parameters' message.</param>
    /// <param name="keepResults">Whether the peer must keep the results, because a Return of this side will refer to them.</param>
    /// <param name="bytes">What the call counts towards the bytes in flight.</param>
    /// <param name="isStreaming">Whether they also count towards those of streams.</param>
    /// <param name="effects">Receives an action for each exported promise, which subscribes to its resolution.</param>
    /// <returns>The id of the question. The call must be bound to it before the connection's lock is released.</returns>
    public uint Call(RemoteHook target, OutgoingCall call, bool keepResults, long bytes, bool isStreaming, List<Effect> effects)
    {
        Invariant.Check(target.Resolution is null && call.Params is not null);
        var message = call.Params;
        call.Params = null;
        var extension = tables.Link.ExtensionOf(call);
        if (extension != default)
        {
            message.WriteExtension(in extension);
        }

        var id = AddQuestion(call);
        tables.Questions.TryGet(id, out var question);
        question!.IsTail = keepResults;
        question.Bytes = bytes;
        tables.CallBytes += bytes;
        if (isStreaming)
        {
            question.StreamTarget = target;
            target.StreamBytes += bytes;
            tables.StreamBytes += bytes;
        }

        var wire = message.Call;
        wire.SetUInt32(Wire.CallQuestionId, id);
        if (keepResults)
        {
            wire.SetUInt16(Wire.CallSendResultsTo, Wire.ToYourself);
        }

        Wire.WriteTarget(wire.GetPointer(Wire.CallTarget).GetStruct(Wire.OneWordOnePointer), target);
        descriptors.Write(message, question.ParamExports, effects);
        foreach (var export in question.ParamExports)
        {
            descriptors.FindExport(export).IsCallback = true;
        }

        target.HasBeenCalled = true;
        message.Seal();
        tables.SendQueue.Add(message);
        return id;
    }

    /// <summary>Answers a call.</summary>
    /// <param name="call">The call. It must still be in the answer table, and not have been answered.</param>
    /// <param name="results">The results. Borrowed. Null if the call failed.</param>
    /// <param name="error">The error; null if the call succeeded.</param>
    /// <param name="effects">Receives an action for each exported promise, which subscribes to its resolution.</param>
    public void Return(IncomingCall call, RpcMessage? results, RpcException? error, List<Effect> effects)
    {
        Invariant.Check(!call.IsReturned && !call.IsForgotten);
        call.IsReturned = true;
        if (error is null && !call.IsOnlyPipelined && !call.KeepsResults)
        {
            ReturnResults(call, results!, effects);
            return;
        }

        // The results or the error stay in memory until the peer sends Finish, so count them. Pipelined calls may need them, as may a
        // question of this side that takes its results from this answer.
        results?.Seal();
        Hold(call, HeapCosts.Answer + (results?.HeapBytes ?? (HeapCosts.Error + (2L * error!.Message.Length))));
        if (!call.IsOnlyPipelined)
        {
            tables.SendQueue.Add(
                call.KeepsResults
                    ? RpcMessage.NewBareReturn(call.AnswerId, Wire.ResultsSentElsewhere)
                    : RpcMessage.NewErrorReturn(call.AnswerId, tables.Link.Disclose(error!))
            );
        }
    }

    /// <summary>
    /// Answers a call of the peer by telling it to use the results of a question of this side (a tail call). The peer produces and keeps
    /// those results, so they are never sent.
    /// </summary>
    public void ReturnFromOther(IncomingCall call, uint questionId)
    {
        Invariant.Check(!call.IsReturned && !call.IsForgotten);
        call.IsReturned = true;
        Hold(call, HeapCosts.Answer);
        tables.SendQueue.Add(RpcMessage.NewTakeFromOther(call.AnswerId, questionId));
    }

    /// <summary>Answers a call that the peer canceled by sending Finish before the results.</summary>
    public void ReturnCanceled(IncomingCall call)
    {
        Invariant.Check(!call.IsReturned && !call.IsForgotten);
        call.IsReturned = true;
        if (!call.IsOnlyPipelined)
        {
            tables.SendQueue.Add(RpcMessage.NewBareReturn(call.AnswerId, Wire.Canceled));
        }
    }

    /// <summary>Removes a call of the peer from the answer table.</summary>
    public void Forget(IncomingCall call, List<Effect> effects)
    {
        Remove(call);
        Dependencies.Forget(call, effects);
    }

    /// <summary>Like <see cref="Forget"/>, but the table's ownership of the call passes to the code that called this method.</summary>
    public void Remove(IncomingCall call)
    {
        Invariant.Check(!call.IsForgotten);
        call.IsForgotten = true;
        Hold(call, 0);
        tables.Answers.Remove(call.AnswerId);
    }

    /// <summary>Sends Finish for a question, unless it has been sent. Frees the question if the peer's Return has arrived.</summary>
    public void Finish(uint id, Question question, bool releaseResultCaps, bool isReturned)
    {
        if (!question.IsFinished)
        {
            question.IsFinished = true;
            tables.SendQueue.Add(RpcMessage.NewFinish(id, releaseResultCaps));
        }

        if (isReturned)
        {
            FreeQuestion(id, question);
        }
    }

    /// <summary>Frees a question that neither side will refer to again.</summary>
    public void FreeQuestion(uint id, Question question)
    {
        tables.Questions.Remove(id);
        tables.CallBytes -= question.Bytes;
        if (question.StreamTarget is { } target)
        {
            target.StreamBytes -= question.Bytes;
            tables.StreamBytes -= question.Bytes;
        }

        question.Clear();
        tables.SpareQuestions.Push(question);
    }

    /// <summary>Sends Release for an import.</summary>
    public void Release(ImportHook import)
    {
        if (tables.Imports.TryGet(import.ImportId, out var known) && ReferenceEquals(known, import))
        {
            tables.Imports.Remove(import.ImportId);
        }

        if (import.References > 0)
        {
            tables.SendQueue.Add(RpcMessage.NewRelease(import.ImportId, import.References));
            import.References = 0;
        }
    }

    /// <summary>Sends the resolution of an exported promise.</summary>
    public void Resolve(ExportListener listener, ClientHook promise, List<Effect> effects)
    {
        if (!tables.Exports.TryGet(listener.ExportId, out var export) || !ReferenceEquals(export, listener.Export))
        {
            // The peer has released the promise meanwhile, so it needs no resolution.
            return;
        }

        var settled = promise.Innermost();
        if (settled.IsUnsettled && settled is not RemoteHook { IsUnsettled: true } && !tables.ExportIds.ContainsKey(settled))
        {
            // The promise resolved to another promise. The same export represents both, so no message is needed.
            tables.ExportIds.Remove(export.Key);
            export.Key = settled;
            tables.ExportIds.Add(settled, listener.ExportId);
            effects.Add(new Effect(EffectKind.Listen, settled, listener));
            return;
        }

        export.IsOpenPromise = false;
        if (tables.ExportIds.TryGetValue(export.Key, out var known) && known == listener.ExportId)
        {
            // Stop mapping the promise to this export. If the capability is sent again, its resolved target is exported instead.
            tables.ExportIds.Remove(export.Key);
        }

        if (settled is BrokenHook { IsNull: false } broken)
        {
            tables.SendQueue.Add(RpcMessage.NewResolveError(listener.ExportId, tables.Link.Disclose(broken.Error)));
            return;
        }

        var message = RpcMessage.NewResolve(listener.ExportId, out var descriptor);
        descriptors.Write(descriptor, settled, null, effects);
        message.Seal();
        tables.SendQueue.Add(message);
    }

    /// <summary>
    /// Redirects a remote promise to its target. If earlier calls are still on their way through the peer, an embargo delays new calls.
    /// Example: this side calls foo() on the peer's promise, which then resolves to a local object. Without the embargo, a later bar()
    /// would reach the object directly, before the peer has reflected foo().
    /// </summary>
    /// <param name="hook">The promise. It must not have been redirected yet.</param>
    /// <param name="target">The target. The hook takes over one reference.</param>
    /// <param name="leadsHere">
    /// Whether the peer forwards the earlier calls back to this side, even if this side then passes them to the peer again.
    /// </param>
    /// <param name="effects">Receives the action that notifies the promise's listeners.</param>
    /// <returns>The promise where later calls wait for the earlier ones; null if they need not wait. Borrowed.</returns>
    public PromiseHook? Redirect(RemoteHook hook, ClientHook target, bool leadsHere, List<Effect> effects)
    {
        if (!hook.TryAddReference())
        {
            // The last reference is gone. The thread that released it is waiting for the connection's lock, and will remove the import.
            effects.Add(new Effect(EffectKind.Release, target));
            return null;
        }

        var end = target.Innermost();
        var fault =
            ReferenceEquals(end, hook) ? "a promise was resolved to itself"
            : hook.Prolong(target) > Limits.PromisesInRowMax ? $"more than {Limits.PromisesInRowMax} promises were resolved to each other"
            : null;
        if (fault is not null)
        {
            effects.Add(new Effect(EffectKind.Release, target));
            target = new BrokenHook(new RpcException(fault));
            end = target;
        }

        // No embargo is needed if the peer named the target as its own capability: old and new calls then take the same route. If the peer
        // named a capability of this side, calls pass through this process even when they end at the peer, so they need one.
        var staysThere = !leadsHere && target is ImportHook own && ReferenceEquals(own.Link, tables.Link);
        tables.Link.Rerouting(hook, staysThere && target.Resolution is null ? (ImportHook)target : null, effects);
        if (staysThere && hook.HasBeenCalled)
        {
            // The new target may later resolve to this side too. An embargo is then needed for the earlier calls, so the target inherits
            // HasBeenCalled.
            ((ImportHook)target).HasBeenCalled = true;
        }

        PromiseHook? gate = null;
        if (hook.HasBeenCalled && !staysThere && end is not BrokenHook)
        {
            gate = tables.Link.NewPromise();
            var id = tables.Embargoes.Add(new Embargo(gate, target));
            tables.SendQueue.Add(RpcMessage.NewDisembargo(hook, Wire.SenderLoopback, id));
            target = gate;
        }

        hook.Redirect(target);
        effects.Add(new Effect(EffectKind.Announce, hook));
        return gate;
    }

    private void ReturnResults(IncomingCall call, RpcMessage results, List<Effect> effects)
    {
        var hasCapabilities = descriptors.Write(results, call.ResultExports, effects);
        var wire = results.Return;
        wire.SetUInt32(Wire.ReturnAnswerId, call.AnswerId);
        wire.SetBool(Wire.ReturnKeepParamCaps, true);
        if (!hasCapabilities && call.AnswerId < Limits.TableSlotsDense)
        {
            wire.SetBool(Wire.ReturnNoFinishNeeded, true);
            tables.EarlyDropped.Add(call.AnswerId);
            Forget(call, effects);
        }

        results.Seal();
        if (!call.IsForgotten)
        {
            Hold(call, HeapCosts.Answer + results.HeapBytes);
        }

        tables.SendQueue.Add(results.Share(), call.AnswerCanWait && tables.CanAnswersWait);
    }

    private void Hold(IncomingCall call, long bytes)
    {
        Invariant.Check(bytes >= 0 && call.HeldBytes >= 0);
        tables.HeldResultBytes += bytes - call.HeldBytes;
        call.HeldBytes = bytes;
        Invariant.Check(tables.HeldResultBytes >= 0);
    }

    private uint AddQuestion(OutgoingCall call)
    {
        if (!tables.SpareQuestions.TryPop(out var question))
        {
            question = new Question();
        }

        Invariant.Check(question is { Call: null, IsFinished: false, IsReturned: false });
        question.Call = call;
        question.CallVersion = call.Version;
        return tables.Questions.Add(question);
    }
}
