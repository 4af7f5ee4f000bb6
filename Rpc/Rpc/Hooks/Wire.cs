using Wetware.Capnp;

namespace Wetware.Rpc.Hooks;

/// <summary>
/// The layout of the messages in rpc.capnp: tags, and offsets in units of the field's own size, as the schema compiler assigns them.
/// Written by hand for speed, because these offsets are on the path of every call.
/// </summary>
internal static class Wire
{
    // Message.
    public const int MessageTag = 0;
    public const ushort Unimplemented = 0;
    public const ushort Abort = 1;
    public const ushort Call = 2;
    public const ushort Return = 3;
    public const ushort Finish = 4;
    public const ushort Resolve = 5;
    public const ushort Release = 6;
    public const ushort Bootstrap = 8;
    public const ushort Disembargo = 13;

    // Bootstrap, Finish, Release.
    public const int BootstrapQuestionId = 0;
    public const int FinishQuestionId = 0;
    public const int FinishKeepResultCaps = 32;
    public const int ReleaseId = 0;
    public const int ReleaseCount = 1;

    // Call.
    public const int CallQuestionId = 0;
    public const int CallMethodId = 2;
    public const int CallSendResultsTo = 3;
    public const int CallInterfaceId = 1;
    public const int CallOnlyPromisePipeline = 130;
    public const int CallTarget = 0;
    public const int CallParams = 1;
    public const int CallExtension = 3;
    public const ushort ToCaller = 0;
    public const ushort ToYourself = 1;

    /// <summary>
    /// The maximum number of bytes that the extension adds to a Call: a larger Call struct, and the extension with its strings.
    /// </summary>
    public const int ExtensionBytesMax = 56 + 40 + 8 + Limits.TraceParentBytes + 8 + Limits.TraceStateBytesMax;

    // The Return message. Its releaseParamCaps is true by default, like releaseResultCaps of Finish, so the bit on the wire says the
    // opposite. That is why the constants for these two are named Keep.
    public const int ReturnAnswerId = 0;
    public const int ReturnKeepParamCaps = 32;
    public const int ReturnNoFinishNeeded = 33;
    public const int ReturnTag = 3;
    public const int ReturnOtherQuestion = 2;
    public const int ReturnPayload = 0;
    public const ushort Results = 0;
    public const ushort ResultsException = 1;
    public const ushort Canceled = 2;
    public const ushort ResultsSentElsewhere = 3;
    public const ushort TakeFromOtherQuestion = 4;

    // Resolve.
    public const int ResolvePromiseId = 0;
    public const int ResolveTag = 2;
    public const ushort ResolveCap = 0;
    public const ushort ResolveException = 1;

    // Disembargo.
    public const int DisembargoId = 0;
    public const int DisembargoTag = 2;
    public const ushort SenderLoopback = 0;
    public const ushort ReceiverLoopback = 1;

    // MessageTarget.
    public const int TargetImportedCap = 0;
    public const int TargetTag = 2;
    public const ushort ImportedCap = 0;
    public const ushort PromisedAnswer = 1;

    // Payload.
    public const int PayloadContent = 0;
    public const int PayloadCapTable = 1;

    // CapDescriptor.
    public const int DescriptorTag = 0;
    public const int DescriptorId = 1;
    public const ushort None = 0;
    public const ushort SenderHosted = 1;
    public const ushort SenderPromise = 2;
    public const ushort ReceiverHosted = 3;
    public const ushort ReceiverAnswer = 4;
    public const ushort ThirdPartyHosted = 5;
    public const int VineId = 0;

    /// <summary>Bytes of the longest CapDescriptor: one with a PromisedAnswer of the deepest path.</summary>
    public const int DescriptorBytesMax = 16 + 16 + 8 + (8 * Limits.PipelineDepthMax);

    // PromisedAnswer.
    public const int PromisedQuestionId = 0;
    public const ushort NoOperation = 0;
    public const ushort GetPointerField = 1;

    // Exception.
    public const int ExceptionReason = 0;
    public const int ExceptionTrace = 1;
    public const int ExceptionType = 2;

    public static StructSize MessageSize => new(1, 1);

    public static StructSize CallSize => new(3, 3);

    public static StructSize ExtendedCallSize => new(3, 4);

    public static StructSize ReturnSize => new(2, 1);

    public static StructSize OneWord => new(1, 0);

    public static StructSize OneWordOnePointer => new(1, 1);

    public static StructSize PayloadSize => new(0, 2);

    public static StructSize ExceptionSize => new(1, 2);

    /// <summary>Writes the target of a call or a disembargo.</summary>
    public static void WriteTarget(StructBuilder target, RemoteHook hook)
    {
        if (hook is ImportHook import)
        {
            target.SetUInt32(TargetImportedCap, import.ImportId);
            return;
        }

        target.SetUInt16(TargetTag, PromisedAnswer);
        WritePromisedAnswer(target.GetPointer(0).InitStruct(OneWordOnePointer), (PipelineHook)hook);
    }

    /// <summary>Writes a PromisedAnswer.</summary>
    public static void WritePromisedAnswer(StructBuilder promised, PipelineHook hook)
    {
        promised.SetUInt32(PromisedQuestionId, hook.QuestionId);
        var depth = hook.Path.Depth;
        if (depth == 0)
        {
            return;
        }

        Span<ushort> fields = stackalloc ushort[Limits.PipelineDepthMax];
        hook.Path.CopyTo(fields);
        var transform = promised.GetPointer(0).InitStructList(OneWord, depth);
        for (var i = 0; i < depth; i++)
        {
            var operation = transform.GetStruct(i);
            operation.SetUInt16(0, GetPointerField);
            operation.SetUInt16(1, fields[i]);
        }
    }

    /// <summary>Reads the path of a PromisedAnswer.</summary>
    public static PipelinePath ReadPath(StructReader promised)
    {
        var transform = StructListReader<StructReader>.Read(promised.GetPointer(0));
        if (transform.Count == 0)
        {
            return PipelinePath.Root;
        }

        if (transform.Count > Limits.PipelineDepthMax)
        {
            throw new ProtocolException($"a promised answer {transform.Count} steps deep; at most {Limits.PipelineDepthMax} are allowed");
        }

        Span<ushort> fields = stackalloc ushort[Limits.PipelineDepthMax];
        var depth = 0;
        for (var i = 0; i < transform.Count; i++)
        {
            var operation = transform[i];
            switch (operation.GetUInt16(0))
            {
                case NoOperation:
                    break;
                case GetPointerField:
                    fields[depth++] = operation.GetUInt16(1);
                    break;
                default:
                    throw new ProtocolException("a promised answer with an operation of unknown kind");
            }
        }

        return PipelinePath.FromPeer(fields[..depth]);
    }

    /// <summary>Writes an error.</summary>
    public static void WriteException(StructBuilder exception, RpcException error)
    {
        exception.SetUInt16(ExceptionType, (ushort)error.Type);
        exception.GetPointer(ExceptionReason).SetText(Cut(error.WireText));
        if (error.RemoteTrace is { Length: > 0 } trace)
        {
            exception.GetPointer(ExceptionTrace).SetText(Cut(trace));
        }
    }

    /// <summary>Reads an error.</summary>
    public static RpcException ReadException(StructReader exception)
    {
        var type = exception.GetUInt16(ExceptionType);
        var trace = exception.GetPointer(ExceptionTrace).GetText().ToString();
        // A type from a later version counts as Failed, as the schema requires.
        return RpcException.FromWire(
            type <= (ushort)RpcErrorType.Unimplemented ? (RpcErrorType)type : RpcErrorType.Failed,
            exception.GetPointer(ExceptionReason).GetText().ToString(),
            trace.Length == 0 ? null : trace
        );
    }

    private static string Cut(string text) => text.Length <= Limits.ErrorTextMax ? text : text[..Limits.ErrorTextMax];
}
