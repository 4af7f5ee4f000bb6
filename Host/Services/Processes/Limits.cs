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

    /// <summary>Bytes of a program's memory limit for each element that its tables may have, so that they add at most an eighth.</summary>
    public const int MemoryBytesPerTableElement = 64;

    /// <summary>Bytes of output that gather while the previous ones are sent. Then the program waits.</summary>
    public const int OutputBytesMax = 128 << 10;

    /// <summary>Compilations at a time. One can use all processors; the second lets small programs pass a large one. Others wait.</summary>
    public const int CompilationsMax = 2;

    /// <summary>Seconds that a start waits for the compiler. Then it fails, and a compilation in progress still fills the cache.</summary>
    public const int CompileSecondsMax = 300;

    /// <summary>Milliseconds between two checks of the quotas, in which a processor fills about half a gigabyte.</summary>
    public const int QuotaMilliseconds = 250;
}
