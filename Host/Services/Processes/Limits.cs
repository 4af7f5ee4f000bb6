namespace Wetware.Host.Services.Processes;

/// <summary>The limits of programs, each with its unit and its reason.</summary>
internal static class Limits
{
    /// <summary>
    /// The length of a chain of leased executors. A program needs one lease for each node in between. Longer chains are refused.
    /// </summary>
    public const int ExecutorDepthMax = 16;

    /// <summary>Bytes that an entry of the cache takes besides its bytecode. Without them, tiny entries would cost nothing.</summary>
    public const int BytecodeOverheadBytes = 512;

    /// <summary>
    /// Executors that one program leases: one for each node that it starts programs on. Further leases fail as overloaded.
    /// </summary>
    public const int ProcessLeasesMax = 1_024;

    /// <summary>Bytes of a page of WebAssembly's memory (core specification, section 2.5.5).</summary>
    public const int WasmPageBytes = 64 << 10;

    /// <summary>Characters of a program's arguments and environment together, about the limit of Linux.</summary>
    public const int ProcessTextMax = 1 << 20;
}
