using Wetware.Core;
using Wetware.Wasm;
using Wetware.Wasmtime.Interop;

namespace Wetware.Wasmtime;

/// <summary>Converts the errors and traps of the native Wasmtime library to exceptions, and deletes the native objects.</summary>
internal static unsafe class Faults
{
    // The maximum length of an error message in characters. A message can quote names from a module, which can have any length.
    private const int MessageCharactersMax = 400;

    private static readonly TrapKind[] s_kinds =
    [
        TrapKind.CallStackExhausted,
        TrapKind.MemoryOutOfBounds,
        TrapKind.Other,
        TrapKind.TableOutOfBounds,
        TrapKind.UninitializedElement,
        TrapKind.IndirectCallTypeMismatch,
        TrapKind.IntegerOverflow,
        TrapKind.IntegerDivideByZero,
        TrapKind.InvalidConversionToInteger,
        TrapKind.Unreachable,
        TrapKind.Interrupted,
        TrapKind.FuelExhausted,
    ];

    /// <summary>The root cause of an error in one line; null for no error.</summary>
    public static string? Message(nint error)
    {
        if (error == 0)
        {
            return null;
        }

        FaultApi.ErrorMessage(error, out var message);
        FaultApi.DeleteError(error);
        return Cause(message);
    }

    public static void ThrowIfUnlinked(nint error)
    {
        if (Message(error) is { } message)
        {
            throw new LinkException(message);
        }
    }

    public static TrapException Trap(nint trap, Func<int, int> origin)
    {
        Invariant.Check(trap != 0);
        var kind = FaultApi.TrapCode(trap, out var code) && code < s_kinds.Length ? s_kinds[code] : TrapKind.Other;
        string? what = null;
        if (kind == TrapKind.Other)
        {
            FaultApi.TrapMessage(trap, out var message);
            what = Cause(message);
        }

        FaultApi.Trace(trap, out var trace);
        var frames = trace.Items[..Math.Min(trace.Items.Length, TrapException.GuestFramesMax)].ToArray();
        var names = Array.ConvertAll(frames, Name);
        var (function, name, offset) = frames is [var top, ..]
            ? (FaultApi.Function(top), names[0], (int)FaultApi.Offset(top))
            : (-1, "the module", 0);
        FaultApi.DeleteFrames(ref trace);
        FaultApi.DeleteTrap(trap);
        return new TrapException(kind, function, name, origin(Math.Max(offset, 0)), what: what) { GuestFrames = names };
    }

    private static string Name(nint frame)
    {
        var name = FaultApi.FunctionName(frame);
        return name == null ? $"function {FaultApi.Function(frame)}" : name->Text;
    }

    /// <summary>
    /// Returns the root cause from an error message, which lists its causes on numbered lines. For a failed import, it returns the first
    /// line instead, which is more informative.
    /// </summary>
    private static string Cause(Vector message)
    {
        var lines = message.Text.TrimEnd('\0').Split("Stack backtrace:")[0].Trim().Split('\n');
        ModuleApi.DeleteBytes(ref message);
        var cause = lines[0].Contains("import", StringComparison.Ordinal) ? lines[0] : lines[^1].TrimStart([.. " :0123456789"]);
        return cause[..Math.Min(cause.Length, MessageCharactersMax)];
    }
}
