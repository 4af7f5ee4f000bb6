using Wetware.Capnp;
using Wetware.Core;
using Wetware.Rpc.Hooks;

namespace Wetware.Rpc.Vat;

/// <summary>
/// Converts capabilities between hooks (the in-process targets of references) and the CapDescriptors of rpc.capnp. Counts their references
/// in the export table (capabilities sent to the peer) and the import table (those received from it).
/// </summary>
internal sealed class Descriptors(Tables tables)
{
    /// <summary>Writes the capability table of an outgoing message.</summary>
    /// <param name="message">The message. Its parameters or results must be complete.</param>
    /// <param name="exports">Receives the id of every export whose count increased.</param>
    /// <param name="effects">Receives an action for each exported promise, which subscribes to its resolution.</param>
    /// <returns>Whether there are any capabilities.</returns>
    public bool Write(RpcMessage message, List<uint>? exports, List<Effect> effects)
    {
        var count = message.CapabilityCount;
        if (count == 0)
        {
            return false;
        }

        var list = message.InitCapTable(count);
        for (var i = 0; i < count; i++)
        {
            Write(list.GetStruct(i), message.HookAt(i), exports, effects);
        }

        return true;
    }

    /// <summary>Writes one descriptor.</summary>
    public void Write(StructBuilder descriptor, ClientHook? capability, List<uint>? exports, List<Effect> effects)
    {
        if (capability is null)
        {
            descriptor.SetUInt16(Wire.DescriptorTag, Wire.None);
            return;
        }

        var hook = capability.Innermost();
        switch (hook)
        {
            case BrokenHook { IsNull: true }:
                descriptor.SetUInt16(Wire.DescriptorTag, Wire.None);
                break;
            case ImportHook import when ReferenceEquals(import.Link, tables.Link):
                descriptor.SetUInt16(Wire.DescriptorTag, Wire.ReceiverHosted);
                descriptor.SetUInt32(Wire.DescriptorId, import.ImportId);
                break;
            case PipelineHook pipeline when ReferenceEquals(pipeline.Link, tables.Link):
                descriptor.SetUInt16(Wire.DescriptorTag, Wire.ReceiverAnswer);
                Wire.WritePromisedAnswer(descriptor.GetPointer(0).InitStruct(Wire.OneWordOnePointer), pipeline);
                break;
            default:
                WriteExport(descriptor, hook, exports, effects);
                break;
        }
    }

    /// <summary>Reads the capability table of a received message.</summary>
    /// <param name="message">The message, to which the capabilities are added.</param>
    /// <param name="dependent">The call whose parameters these are; null for results.</param>
    public void Read(RpcMessage message, IncomingCall? dependent = null)
    {
        var list = message.CapTable;
        if (list.Count > Limits.MessageCapabilitiesMax)
        {
            throw new ProtocolException($"a message with {list.Count} capabilities; at most {Limits.MessageCapabilitiesMax} are allowed");
        }

        for (var i = 0; i < list.Count; i++)
        {
            message.AddCapability(Read(list[i], dependent));
        }
    }

    /// <summary>Reads one descriptor.</summary>
    /// <returns>The caller owns one reference.</returns>
    public ClientHook Read(StructReader descriptor, IncomingCall? dependent = null)
    {
        var tag = descriptor.GetUInt16(Wire.DescriptorTag);
        switch (tag)
        {
            case Wire.None:
                return BrokenHook.Null();
            case Wire.SenderHosted:
            case Wire.SenderPromise:
                return Import(descriptor.GetUInt32(Wire.DescriptorId), tag == Wire.SenderPromise);
            case Wire.ReceiverHosted:
                return ByHere(FindExport(descriptor.GetUInt32(Wire.DescriptorId)).Hook.AddReference());
            case Wire.ReceiverAnswer:
                return ByHere(FindPromised(descriptor.GetPointer(0).GetStruct(), dependent, out _));
            case Wire.ThirdPartyHosted:
                // Three-party handoff (protocol level 3) is not supported. Use the protocol's fallback, the "vine": a capability of the
                // sender that forwards calls to the third party.
                return Import(descriptor.GetPointer(0).GetStruct().GetUInt32(Wire.VineId), isPromise: false);
            default:
                return new BrokenHook(new RpcException(RpcErrorType.Unimplemented, $"a capability descriptor of unknown kind {tag}"));
        }
    }

    /// <summary>Finds the capability that a PromisedAnswer names: one at a path in the results of an earlier call of the peer.</summary>
    /// <param name="promised">A PromisedAnswer.</param>
    /// <param name="dependent">The call that needs the capability; null if the message is no call.</param>
    /// <param name="call">That earlier call; null if it has already been removed from the answer table.</param>
    /// <returns>The caller owns one reference.</returns>
    public ClientHook FindPromised(StructReader promised, IncomingCall? dependent, out IncomingCall? call)
    {
        var id = promised.GetUInt32(Wire.PromisedQuestionId);
        var path = Wire.ReadPath(promised);
        if (tables.Answers.TryGet(id, out call))
        {
            if (dependent is not null)
            {
                Dependencies.Add(dependent, call);
            }

            return tables.Link.FindPipelined(call, path);
        }

        return tables.EarlyDropped.Contains(id)
            ? BrokenHook.Null()
            : throw new ProtocolException($"a promised answer names question {id}, which is not open");
    }

    /// <summary>Finds an export by an id from the peer.</summary>
    public Export FindExport(uint id) =>
        tables.Exports.TryGet(id, out var export)
            ? export
            : throw new ProtocolException($"the message names export {id}, which does not exist");

    /// <summary>Releases references to an export, and removes the export when none are left.</summary>
    /// <param name="id">The id from the peer.</param>
    /// <param name="count">The number of references to release.</param>
    /// <param name="effects">Receives the action that releases the export's hook, if the export is removed.</param>
    public void Release(uint id, uint count, List<Effect> effects)
    {
        var export = FindExport(id);
        if (count == 0 || count > export.References)
        {
            throw new ProtocolException($"a release of {count} references to export {id}, which has {export.References}");
        }

        export.References -= count;
        if (export.References == 0)
        {
            tables.Exports.Remove(id);
            if (tables.ExportIds.TryGetValue(export.Key, out var known) && known == id)
            {
                tables.ExportIds.Remove(export.Key);
            }

            var target = export.Hook.Innermost();
            if (!tables.ExportIds.ContainsKey(target))
            {
                tables.Link.PeerHasReleased(target);
            }

            effects.Add(new Effect(EffectKind.Release, export.Hook));
        }
    }

    // An export that the peer sends back may itself be an import from that peer. It must not be returned as a plain import: calls that the
    // peer sends to it pass through this process, so keeping call order needs an embargo (new calls wait for the earlier ones), which a
    // plain import would skip.
    private ClientHook ByHere(ClientHook hook)
    {
        if (hook is not ImportHook import || !ReferenceEquals(import.Link, tables.Link))
        {
            return hook;
        }

        return new DetourHook(hook);
    }

    private ImportHook Import(uint id, bool isPromise)
    {
        if (tables.Imports.TryGet(id, out var import))
        {
            if (import.TryAddReference())
            {
                Invariant.Check(import.ImportId == id);
                import.References++;
                return import;
            }

            // Another thread has just released this import's last reference. That thread will send Release for the old references, and
            // notice that the table has a new import.
            tables.Imports.Remove(id);
        }

        var made = new ImportHook(tables.Link, id, isPromise) { References = 1 };
        tables.Imports.Add(id, made);
        return made;
    }

    private void WriteExport(StructBuilder descriptor, ClientHook hook, List<uint>? exports, List<Effect> effects)
    {
        var isPromise = hook.IsUnsettled;
        if (tables.ExportIds.TryGetValue(hook, out var id))
        {
            tables.Exports.TryGet(id, out var known);
            Invariant.Check(known is { References: > 0 });
            known.References++;
            isPromise = known.IsOpenPromise;
        }
        else
        {
            var export = new Export(hook.AddReference()) { IsOpenPromise = isPromise };
            id = tables.Exports.Add(export);
            tables.ExportIds.Add(hook, id);
            if (isPromise)
            {
                effects.Add(new Effect(EffectKind.Listen, hook, new ExportListener(tables.Link, id, export)));
            }
        }

        exports?.Add(id);
        descriptor.SetUInt16(Wire.DescriptorTag, isPromise ? Wire.SenderPromise : Wire.SenderHosted);
        descriptor.SetUInt32(Wire.DescriptorId, id);
    }
}
