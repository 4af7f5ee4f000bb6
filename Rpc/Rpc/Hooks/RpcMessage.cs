using Wetware.Capnp;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Rpc.Transport;

namespace Wetware.Rpc.Hooks;

/// <summary>
/// A message of the protocol, received or built, with its payload and capabilities. Pooled and reference-counted: the answer that reads it
/// and the batch that sends it may hold it at the same time. Parameters and results are built inside their Call or Return, so that sending
/// copies nothing. Call, Return, Finish, Release, Resolve, Disembargo and Abort are the message types of rpc.capnp.
/// </summary>
internal sealed class RpcMessage : FramedMessage
{
    private static readonly ObjectPool<RpcMessage> s_pool = new(Limits.PooledObjectsMax);

    private MessageReader? _reader;
    private Frame? _frame;
    private StructBuilder _envelope;
    private PointerBuilder _content;
    private PointerReader _received;
    private StructReader _payload;

    /// <summary>Whether this process built the message. Otherwise it was received.</summary>
    public bool IsBuilder { get; private set; }

    /// <summary>Whether a thread may use the content beyond the last release. Its memory then serves no other message.</summary>
    public bool MayStayInUse { get; set; }

    /// <summary>The message's type: its union tag in rpc.capnp's <c>Message</c>.</summary>
    public ushort Kind { get; private set; }

    /// <summary>The content of a received message.</summary>
    public StructReader Body { get; private set; }

    /// <summary>The Call of a message that was built.</summary>
    public StructBuilder Call => _envelope;

    /// <summary>The Return of a message that was built.</summary>
    public StructBuilder Return => _envelope;

    /// <summary>The capability descriptors of a received payload.</summary>
    public StructListReader<StructReader> CapTable => StructListReader<StructReader>.Read(_payload.GetPointer(Wire.PayloadCapTable));

    /// <summary>The pointer to which the parameters or results are written.</summary>
    public PointerBuilder Content => _content;

    /// <summary>The parameters or results.</summary>
    public PointerReader ContentReader => IsBuilder ? _content.AsReader() : _received;

    /// <summary>The number of capabilities in the message.</summary>
    public int CapabilityCount => Arena.Capabilities.Count;

    /// <summary>The largest size that a message under construction can have when it is sent with its capability table.</summary>
    public long SentBytesMax => SizeBytes + (CapabilityCount == 0 ? 0 : 8 + (CapabilityCount * (long)Wire.DescriptorBytesMax));

    private MessageArena Arena => IsBuilder ? Builder : _reader!;

    /// <summary>Creates a Call message, whose parameters the caller fills in.</summary>
    public static RpcMessage NewCall(ulong interfaceId, ushort methodId)
    {
        var message = NewBuilt(Wire.Call, Wire.CallSize);
        message._envelope.SetUInt64(Wire.CallInterfaceId, interfaceId);
        message._envelope.SetUInt16(Wire.CallMethodId, methodId);
        message._envelope.GetPointer(Wire.CallTarget).InitStruct(Wire.OneWordOnePointer);
        message._content = message._envelope.GetPointer(Wire.CallParams).InitStruct(Wire.PayloadSize).GetPointer(Wire.PayloadContent);
        return message;
    }

    /// <summary>Creates a Return message, whose results the caller fills in.</summary>
    public static RpcMessage NewReturn()
    {
        var message = NewBuilt(Wire.Return, Wire.ReturnSize);
        message._content = message._envelope.GetPointer(Wire.ReturnPayload).InitStruct(Wire.PayloadSize).GetPointer(Wire.PayloadContent);
        return message;
    }

    /// <summary>Creates a Return with results to fill in. Their memory counts towards the budget until <see cref="LeaveBudget"/>.</summary>
    public static RpcMessage NewReturn(BuildBudget budget)
    {
        var message = NewReturn();
        message.Builder.EnterBudget(budget);
        return message;
    }

    /// <summary>Creates a Bootstrap message, which asks for the peer's bootstrap capability.</summary>
    public static RpcMessage NewBootstrap(uint questionId)
    {
        var message = NewBuilt(Wire.Bootstrap, Wire.OneWordOnePointer);
        message._envelope.SetUInt32(Wire.BootstrapQuestionId, questionId);
        return message.Sealed();
    }

    /// <summary>
    /// Creates a Return that carries neither results nor an error, such as <c>canceled</c> or <c>resultsSentElsewhere</c>.
    /// </summary>
    public static RpcMessage NewBareReturn(uint answerId, ushort tag)
    {
        var message = NewBuilt(Wire.Return, Wire.ReturnSize);
        message._envelope.SetUInt32(Wire.ReturnAnswerId, answerId);
        message._envelope.SetBool(Wire.ReturnKeepParamCaps, true);
        message._envelope.SetUInt16(Wire.ReturnTag, tag);
        return message.Sealed();
    }

    /// <summary>
    /// Creates a Return that tells the peer to take the results from another call that this side sent (<c>takeFromOtherQuestion</c>).
    /// </summary>
    public static RpcMessage NewTakeFromOther(uint answerId, uint questionId)
    {
        var message = NewBuilt(Wire.Return, Wire.ReturnSize);
        message._envelope.SetUInt32(Wire.ReturnAnswerId, answerId);
        message._envelope.SetBool(Wire.ReturnKeepParamCaps, true);
        message._envelope.SetUInt16(Wire.ReturnTag, Wire.TakeFromOtherQuestion);
        message._envelope.SetUInt32(Wire.ReturnOtherQuestion, questionId);
        return message.Sealed();
    }

    /// <summary>Creates a Return message that carries an error.</summary>
    public static RpcMessage NewErrorReturn(uint answerId, RpcException error)
    {
        var message = NewBuilt(Wire.Return, Wire.ReturnSize);
        message._envelope.SetUInt32(Wire.ReturnAnswerId, answerId);
        message._envelope.SetBool(Wire.ReturnKeepParamCaps, true);
        message._envelope.SetUInt16(Wire.ReturnTag, Wire.ResultsException);
        Wire.WriteException(message._envelope.GetPointer(Wire.ReturnPayload).InitStruct(Wire.ExceptionSize), error);
        return message.Sealed();
    }

    /// <summary>Creates a Finish message, which tells the peer that a call's results are no longer needed.</summary>
    public static RpcMessage NewFinish(uint questionId, bool releaseResultCaps)
    {
        var message = NewBuilt(Wire.Finish, Wire.OneWord);
        message._envelope.SetUInt32(Wire.FinishQuestionId, questionId);
        message._envelope.SetBool(Wire.FinishKeepResultCaps, !releaseResultCaps);
        return message.Sealed();
    }

    /// <summary>Creates a Release message, which gives up references to a capability of the peer.</summary>
    public static RpcMessage NewRelease(uint importId, uint count)
    {
        var message = NewBuilt(Wire.Release, Wire.OneWord);
        message._envelope.SetUInt32(Wire.ReleaseId, importId);
        message._envelope.SetUInt32(Wire.ReleaseCount, count);
        return message.Sealed();
    }

    /// <summary>Creates a Resolve to a capability. The caller must write the descriptor.</summary>
    public static RpcMessage NewResolve(uint promiseId, out StructBuilder descriptor)
    {
        var message = NewBuilt(Wire.Resolve, Wire.OneWordOnePointer);
        message._envelope.SetUInt32(Wire.ResolvePromiseId, promiseId);
        descriptor = message._envelope.GetPointer(0).InitStruct(Wire.OneWordOnePointer);
        return message;
    }

    /// <summary>Creates a Resolve message that breaks a promise with an error.</summary>
    public static RpcMessage NewResolveError(uint promiseId, RpcException error)
    {
        var message = NewBuilt(Wire.Resolve, Wire.OneWordOnePointer);
        message._envelope.SetUInt32(Wire.ResolvePromiseId, promiseId);
        message._envelope.SetUInt16(Wire.ResolveTag, Wire.ResolveException);
        Wire.WriteException(message._envelope.GetPointer(0).InitStruct(Wire.ExceptionSize), error);
        return message.Sealed();
    }

    /// <summary>Creates a Disembargo: the request (senderLoopback) or its echo (receiverLoopback), as <c>tag</c> selects.</summary>
    public static RpcMessage NewDisembargo(RemoteHook target, ushort tag, uint embargoId)
    {
        var message = NewBuilt(Wire.Disembargo, Wire.OneWordOnePointer);
        message._envelope.SetUInt16(Wire.DisembargoTag, tag);
        message._envelope.SetUInt32(Wire.DisembargoId, embargoId);
        Wire.WriteTarget(message._envelope.GetPointer(0).InitStruct(Wire.OneWordOnePointer), target);
        return message.Sealed();
    }

    /// <summary>Creates an Abort message, which tells the peer why the connection is being closed.</summary>
    public static RpcMessage NewAbort(RpcException error)
    {
        var message = NewBuilt(Wire.Abort, Wire.ExceptionSize);
        Wire.WriteException(message._envelope, error);
        return message.Sealed();
    }

    /// <summary>Creates an Unimplemented message, which echoes a received message to its sender.</summary>
    public static RpcMessage NewUnimplemented(RpcMessage original)
    {
        var message = RentBuilder();
        var root = message.Builder.Root.InitStruct(Wire.MessageSize);
        root.SetUInt16(Wire.MessageTag, Wire.Unimplemented);
        root.GetPointer(0).Set(original._reader!.Root);
        return message.Sealed();
    }

    /// <summary>Opens a received frame as a message, and reads its kind.</summary>
    /// <param name="frame">Ownership passes to this method.</param>
    /// <exception cref="DecodeException">The message is malformed.</exception>
    public static RpcMessage FromFrame(Frame frame)
    {
        var message = Rent();
        message.IsBuilder = false;
        message._frame = frame;
        message.Arrived(frame);
        try
        {
            message._reader ??= new MessageReader { IsInputReused = true };
            message._reader.Open(frame.Bytes.AsMemory(0, frame.Length));
            var root = message._reader.Root.GetStruct();
            message.Kind = root.GetUInt16(Wire.MessageTag);
            message.Body = root.GetPointer(0).GetStruct();
            return message;
        }
        catch
        {
            message.Release();
            throw;
        }
    }

    /// <summary>
    /// Adds Wetware's extension to an outgoing Call. The Call struct is moved to a larger place, to make room for that field.
    /// </summary>
    public void WriteExtension(in CallExtension extension)
    {
        Invariant.Check(IsBuilder && Kind == Wire.Call);
        _envelope = Builder.Root.GetStruct(Wire.MessageSize).GetPointer(0).GetStruct(Wire.ExtendedCallSize);
        extension.Write(_envelope.GetPointer(Wire.CallExtension));
    }

    /// <summary>The extension of a received call; empty if it has none.</summary>
    public CallExtension ReadExtension() =>
        Body.HasPointer(Wire.CallExtension) ? CallExtension.Read(Body.GetPointer(Wire.CallExtension)) : default;

    /// <summary>
    /// Selects the Payload struct of a received message, from which its parameters or results and its capability descriptors are read.
    /// </summary>
    public void UsePayload(StructReader payload)
    {
        _payload = payload;
        _received = payload.GetPointer(Wire.PayloadContent);
    }

    /// <summary>Creates the capability descriptors of a payload that was built.</summary>
    public ListBuilder InitCapTable(int count) =>
        _envelope
            .GetPointer(Kind == Wire.Call ? Wire.CallParams : Wire.ReturnPayload)
            .GetStruct(Wire.PayloadSize)
            .GetPointer(Wire.PayloadCapTable)
            .InitStructList(Wire.OneWordOnePointer, count);

    /// <summary>A capability of the message. Borrowed.</summary>
    public ClientHook? HookAt(int index) => (Arena.Capabilities[(uint)index] as Capability)?.Hook;

    /// <summary>Adds a received capability. The order is that of the descriptors.</summary>
    /// <param name="hook">The capability. The message takes over one reference.</param>
    public void AddCapability(ClientHook hook) => Arena.Capabilities.Add(new Capability(hook));

    /// <summary>Stores in each capability of the message the stack trace of the code that must dispose it, for leak reports.</summary>
    /// <param name="origin">The stack trace. If it is null, this method does nothing.</param>
    public void Attribute(System.Diagnostics.StackTrace? origin)
    {
        for (var i = 0u; origin is not null && i < CapabilityCount; i++)
        {
            (Arena.Capabilities[i] as Capability)?.Origin = origin;
        }
    }

    /// <summary>Makes a capability the root of the results.</summary>
    /// <param name="hook">Borrowed.</param>
    public void SetRootCapability(ClientHook hook) => _content.SetCapability(new Capability(hook.AddReference()));

    /// <summary>The capability at a path of the payload.</summary>
    /// <returns>The caller owns one reference. A broken capability if there is none at the path.</returns>
    public ClientHook GetHook(PipelinePath path)
    {
        try
        {
            return (PointerAt(path).GetCapability() as Capability)?.Hook.AddReference() ?? BrokenHook.Null();
        }
        catch (DecodeException malformed)
        {
            return new BrokenHook(new RpcException("the results contain no capability at the path that was called: " + malformed.Message));
        }
    }

    /// <summary>Replaces a capability of the payload. Other holders of this message see the change.</summary>
    /// <param name="path">Leads to a capability.</param>
    /// <param name="hook">Borrowed.</param>
    public void ReplaceHook(PipelinePath path, ClientHook hook)
    {
        var isCapability = PointerAt(path).TryGetCapabilityIndex(out var index);
        Invariant.Check(isCapability);
        Arena.Capabilities.Replace(index, new Capability(hook.AddReference()));
    }

    /// <summary>Copies the parameters to a new Call. Adds a reference to each capability.</summary>
    public RpcMessage CopyParams(ulong interfaceId, ushort methodId)
    {
        var copy = NewCall(interfaceId, methodId);
        copy._content.Set(ContentReader);
        return copy;
    }

    /// <summary>Copies the results to a new Return. Adds a reference to each capability.</summary>
    public RpcMessage CopyResults()
    {
        var copy = NewReturn();
        copy._content.Set(ContentReader);
        return copy;
    }

    /// <summary>Stops counting the message's memory towards the budget that was passed to <c>NewReturn</c>.</summary>
    public void LeaveBudget() => Builder.LeaveBudget();

    /// <summary>
    /// Takes ownership of a received message's array. Returns null if the message is shared or the array cannot be taken. After a success,
    /// the message may only be released.
    /// </summary>
    public byte[]? TryTakeArray() => !IsBuilder && IsUnshared ? _frame!.TryTakeArray() : null;

    /// <summary>Adds a reference.</summary>
    public RpcMessage Share()
    {
        Hold();
        return this;
    }

    private PointerReader PointerAt(PipelinePath path)
    {
        Span<ushort> fields = stackalloc ushort[Limits.PipelineDepthMax];
        path.CopyTo(fields);
        var pointer = ContentReader;
        for (var i = 0; i < path.Depth; i++)
        {
            pointer = pointer.GetStruct().GetPointer(fields[i]);
        }

        return pointer;
    }

    private static RpcMessage Rent()
    {
        var message = s_pool.TryRent() ?? new RpcMessage();
        message.Begin();
        return message;
    }

    private static RpcMessage RentBuilder()
    {
        var message = Rent();
        message.BeginBuilding();
        message.IsBuilder = true;
        return message;
    }

    private static RpcMessage NewBuilt(ushort kind, StructSize size)
    {
        var message = RentBuilder();
        message.Kind = kind;
        var root = message.Builder.Root.InitStruct(Wire.MessageSize);
        root.SetUInt16(Wire.MessageTag, kind);
        message._envelope = root.GetPointer(0).InitStruct(size);
        return message;
    }

    private RpcMessage Sealed()
    {
        Seal();
        return this;
    }

    private void Abandon()
    {
        MayStayInUse = false;
        if (IsBuilder)
        {
            AbandonBuilder();
            return;
        }

        _reader!.Abandon();
        (_reader, _frame) = (null, null);
    }

    private protected override void Recycle()
    {
        if (MayStayInUse)
        {
            Abandon();
        }
        else if (IsBuilder)
        {
            EndBuilding();
        }
        else
        {
            _reader!.Close();
            _frame!.Release();
            _frame = null;
        }

        _envelope = default;
        _content = default;
        _received = default;
        _payload = default;
        Body = default;
        s_pool.Return(this);
    }
}
