using Wetware.Capnp;
using Wetware.Rpc.Hooks;

namespace Wetware.Rpc.Vat;

/// <summary>
/// Handles the messages of the peer, one at a time. Runs under the connection's lock. Throws <see cref="ProtocolException"/> if the peer
/// breaks a rule.
/// </summary>
internal sealed class Inbound(Tables tables, Descriptors descriptors, Outbound outbound, Returns returns, ClientHook bootstrap)
{
    private int _sentBack;

    /// <summary>Handles a message.</summary>
    /// <param name="message">Ownership passes to this method.</param>
    /// <param name="effects">Receives the actions to run afterwards, in order.</param>
    public void Receive(RpcMessage message, List<Effect> effects)
    {
        var kept = false;
        try
        {
            var body = message.Body;
            switch (message.Kind)
            {
                case Wire.Call:
                    kept = OnCall(message, body, effects);
                    break;
                case Wire.Return:
                    kept = returns.Receive(message, body, effects);
                    break;
                case Wire.Finish:
                    OnFinish(body, effects);
                    break;
                case Wire.Release:
                    descriptors.Release(body.GetUInt32(Wire.ReleaseId), body.GetUInt32(Wire.ReleaseCount), effects);
                    break;
                case Wire.Resolve:
                    OnResolve(body, effects);
                    break;
                case Wire.Disembargo:
                    OnDisembargo(message, body, effects);
                    break;
                case Wire.Bootstrap:
                    OnBootstrap(body, effects);
                    break;
                case Wire.Unimplemented:
                    OnUnimplemented(body, effects);
                    break;
                case Wire.Abort:
                    throw new PeerAbortException(Wire.ReadException(body));
                default:
                    // Protocol levels 3 and 4, and extensions of later versions: the protocol requires that the message is sent back.
                    SendBack(message);
                    break;
            }
        }
        finally
        {
            if (!kept)
            {
                effects.Add(new Effect(EffectKind.Drop, message));
            }
        }
    }

    private void OnBootstrap(StructReader body, List<Effect> effects)
    {
        var call = AddAnswer(body.GetUInt32(Wire.BootstrapQuestionId), 0, 0, null, keepsResults: false);
        var results = RpcMessage.NewReturn();
        results.SetRootCapability(bootstrap);
        effects.Add(new Effect(EffectKind.Complete, call, results));
    }

    private bool OnCall(RpcMessage message, StructReader body, List<Effect> effects)
    {
        var sendTo = body.GetUInt16(Wire.CallSendResultsTo);
        if (sendTo is not (Wire.ToCaller or Wire.ToYourself))
        {
            SendBack(message);
            return false;
        }

        message.UsePayload(body.GetPointer(Wire.CallParams).GetStruct());
        var id = body.GetUInt32(Wire.CallQuestionId);
        var call = AddAnswer(
            id,
            body.GetUInt64(Wire.CallInterfaceId),
            body.GetUInt16(Wire.CallMethodId),
            message,
            sendTo == Wire.ToYourself
        );
        var extension = message.ReadExtension();
        call.Source = CallSource.Of(tables.Link.FailedStreams, extension.Caller, extension.HasSeenFailure);
        if (extension.Trace is { } trace)
        {
            call.Carries(trace);
        }

        call.IsOnlyPipelined = body.GetBool(Wire.CallOnlyPromisePipeline) && sendTo == Wire.ToCaller;
        descriptors.Read(message, call);
        call.Carries(message.CapabilityCount);
        var target = FindTarget(body.GetPointer(Wire.CallTarget).GetStruct(), call, effects);
        effects.Add(new Effect(EffectKind.Deliver, target, call));
        return true;
    }

    private void OnFinish(StructReader body, List<Effect> effects)
    {
        var id = body.GetUInt32(Wire.FinishQuestionId);
        if (!tables.Answers.TryGet(id, out var call))
        {
            // If a call's results have no capabilities, this side forgets the call as soon as it returns, and the Return says that no
            // Finish is needed. Older peers send Finish anyway, which is not an error.
            if (!tables.EarlyDropped.Contains(id))
            {
                throw new ProtocolException($"a finish for question {id}, which is not open");
            }

            return;
        }

        if (!call.IsReturned)
        {
            outbound.ReturnCanceled(call);
            if (Dependencies.TryKeep(call))
            {
                outbound.Remove(call);
                return;
            }

            effects.Add(new Effect(EffectKind.Cancel, call));
        }
        else if (call.IsTailed)
        {
            effects.Add(new Effect(EffectKind.Cancel, call));
        }

        if (!body.GetBool(Wire.FinishKeepResultCaps))
        {
            foreach (var export in call.ResultExports)
            {
                descriptors.Release(export, 1, effects);
            }
        }

        call.ResultExports.Clear();
        outbound.Forget(call, effects);
    }

    private void OnResolve(StructReader body, List<Effect> effects)
    {
        var id = body.GetUInt32(Wire.ResolvePromiseId);
        var target = body.GetUInt16(Wire.ResolveTag) switch
        {
            Wire.ResolveCap => descriptors.Read(body.GetPointer(0).GetStruct()),
            Wire.ResolveException => new BrokenHook(Wire.ReadException(body.GetPointer(0).GetStruct())),
            _ => throw new ProtocolException("a resolve of unknown kind"),
        };
        if (!tables.Imports.TryGet(id, out var import) || !import.TryAddReference())
        {
            // The import was released while the message was in flight.
            effects.Add(new Effect(EffectKind.Release, target));
            return;
        }

        effects.Add(new Effect(EffectKind.Release, import));
        if (!import.IsPromise)
        {
            effects.Add(new Effect(EffectKind.Release, target));
            throw new ProtocolException($"a resolve of import {id}, which is not an open promise");
        }

        outbound.Redirect(import, target, leadsHere: false, effects);
        outbound.Release(import);
    }

    private void OnDisembargo(RpcMessage message, StructReader body, List<Effect> effects)
    {
        var id = body.GetUInt32(Wire.DisembargoId);
        switch (body.GetUInt16(Wire.DisembargoTag))
        {
            case Wire.SenderLoopback:
                var target = FindTarget(body.GetPointer(0).GetStruct(), null, effects);
                effects.Add(new Effect(EffectKind.Pass, target, new DisembargoMark(tables.Link, id, target)));
                break;
            case Wire.ReceiverLoopback:
                if (!tables.Embargoes.TryGet(id, out var embargo))
                {
                    throw new ProtocolException($"a disembargo returned for embargo {id}, which does not exist");
                }

                tables.Embargoes.Remove(id);
                effects.Add(new Effect(EffectKind.Settle, embargo.Gate, embargo.Target));
                break;
            default:
                SendBack(message);
                break;
        }
    }

    private void OnUnimplemented(StructReader body, List<Effect> effects)
    {
        switch (body.GetUInt16(Wire.MessageTag))
        {
            case Wire.Resolve:
                // The peer does not implement Resolve (protocol level 0), so release the capability that the Resolve offered to it.
                var resolve = body.GetPointer(0).GetStruct();
                if (resolve.GetUInt16(Wire.ResolveTag) == Wire.ResolveCap)
                {
                    var descriptor = resolve.GetPointer(0).GetStruct();
                    if (descriptor.GetUInt16(Wire.DescriptorTag) is Wire.SenderHosted or Wire.SenderPromise)
                    {
                        descriptors.Release(descriptor.GetUInt32(Wire.DescriptorId), 1, effects);
                    }
                }

                break;
            case Wire.Call:
            case Wire.Bootstrap:
                var id = body.GetPointer(0).GetStruct().GetUInt32(0);
                if (tables.Questions.TryGet(id, out var question) && !question.IsReturned)
                {
                    var error = new RpcException(RpcErrorType.Unimplemented, "the peer does not support this part of the protocol");
                    returns.End(id, question, null, error, noFinishNeeded: true, effects);
                }

                break;
            case Wire.Release:
            case Wire.Finish:
            case Wire.Return:
            case Wire.Abort:
                throw new ProtocolException("the peer does not implement a mandatory message");
            default:
                break;
        }
    }

    /// <summary>
    /// Echoes a message as Unimplemented. The number is limited, because a peer that never reads could fill the send queue with such
    /// echoes.
    /// </summary>
    private void SendBack(RpcMessage message)
    {
        _sentBack = tables.SendQueue.IsEmpty ? 0 : _sentBack + 1;
        if (_sentBack > Limits.UnsupportedMessagesMax)
        {
            throw new ProtocolException("messages that this side does not support, sent by a peer that does not read");
        }

        tables.SendQueue.Add(RpcMessage.NewUnimplemented(message));
    }

    private ClientHook FindTarget(StructReader target, IncomingCall? dependent, List<Effect> effects)
    {
        switch (target.GetUInt16(Wire.TargetTag))
        {
            case Wire.ImportedCap:
                return descriptors.FindExport(target.GetUInt32(Wire.TargetImportedCap)).Hook.AddReference();
            case Wire.PromisedAnswer:
                var hook = descriptors.FindPromised(target.GetPointer(0).GetStruct(), dependent, out var call);
                if (call is not null)
                {
                    call.AddOwner();
                    effects.Add(new Effect(EffectKind.Forward, call));
                }

                return hook;
            default:
                throw new ProtocolException("a message target of unknown kind");
        }
    }

    private IncomingCall AddAnswer(uint id, ulong interfaceId, ushort methodId, RpcMessage? parameters, bool keepsResults)
    {
        if (tables.Answers.TryGet(id, out _))
        {
            throw new ProtocolException($"question {id} is reused while it is open");
        }

        if (tables.Answers.Count >= tables.PeerCallsMax)
        {
            throw new ProtocolException($"more than {tables.PeerCallsMax} questions are open");
        }

        tables.EarlyDropped.Remove(id);
        var call = tables.Link.NewAnswer(id, interfaceId, methodId, parameters, keepsResults);
        tables.Answers.Add(id, call);
        return call;
    }
}
