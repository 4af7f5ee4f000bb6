using Wetware.Capnp;
using Wetware.Rpc.Tracing;

namespace Wetware.Rpc.Hooks;

/// <summary>What Wetware adds to a Call message, in a struct that other implementations ignore. Its schema is in rpc.capnp.</summary>
/// <param name="Trace">The trace context; null if there is none.</param>
/// <param name="Caller">The sender's name for the caller whose call it relays; zero for a call of its own.</param>
/// <param name="HasSeenFailure">Whether the caller knows that its stream to the target has failed.</param>
internal readonly record struct CallExtension(TraceContext? Trace, ulong Caller, bool HasSeenFailure)
{
    private const ulong Magic = Vat.Generated.TraceContext.MagicOfThisStruct;
    private const int MagicOffset = 0;
    private const int CallerOffset = 1;
    private const int HasSeenFailureOffset = 128;
    private const int TraceParent = 0;
    private const int TraceState = 1;

    /// <summary>Reads the extension, if the field contains one. Other content belongs to another extension and is not an error.</summary>
    public static CallExtension Read(PointerReader pointer)
    {
        try
        {
            if (pointer.Kind != PointerKind.Struct)
            {
                return default;
            }

            var wire = pointer.GetStruct();
            if (wire.GetUInt64(MagicOffset) != Magic)
            {
                return default;
            }

            var trace = TraceContext.FromPeer(wire.GetPointer(TraceParent).GetText().Utf8, wire.GetPointer(TraceState).GetText().Utf8);
            return new CallExtension(trace, wire.GetUInt64(CallerOffset), wire.GetBool(HasSeenFailureOffset));
        }
        catch (DecodeException)
        {
            return default;
        }
    }

    /// <summary>Writes the extension to its field of a Call.</summary>
    public void Write(PointerBuilder pointer)
    {
        var wire = pointer.InitStruct(new StructSize(3, 2));
        wire.SetUInt64(MagicOffset, Magic);
        wire.SetUInt64(CallerOffset, Caller);
        wire.SetBool(HasSeenFailureOffset, HasSeenFailure);
        if (Trace is not null)
        {
            wire.GetPointer(TraceParent).SetText(Trace.Parent);
        }

        if (Trace?.State is { } state)
        {
            wire.GetPointer(TraceState).SetText(state);
        }
    }
}
