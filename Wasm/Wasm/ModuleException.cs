using Wetware.Core.Text;

namespace Wetware.Wasm;

/// <summary>A module was rejected before any of its code ran.</summary>
public sealed class ModuleException : Exception
{
    internal ModuleException(ModuleFault fault, long offset, string reason)
        : base($"{reason} (at byte {offset})")
    {
        Fault = fault;
        Offset = offset;
        Reason = reason;
    }

    /// <summary>Creates the exception without an offset, for an engine whose error message already says where the error is.</summary>
    internal ModuleException(ModuleFault fault, string reason)
        : base(reason) => (Fault, Reason) = (fault, reason);

    /// <summary>The class of the fault.</summary>
    public ModuleFault Fault { get; }

    /// <summary>The offset in the module at which the error was detected; 0 if the engine does not say.</summary>
    public long Offset { get; }

    /// <summary>A readable description of the error, without the <c>Offset</c>.</summary>
    public string Reason { get; }

    /// <summary>Creates the exception for a module that exceeds the named limit.</summary>
    internal static ModuleException Exceeds(long offset, string name, long limit) =>
        new(ModuleFault.LimitExceeded, offset, $"the module is too large: {LimitText.Named(name, limit)}");
}
