namespace Wetware.Host.Services.Processes;

/// <summary>The limits of programs, each with its unit and its reason.</summary>
internal static class Limits
{
    /// <summary>
    /// The longest chain of executors (capabilities that start programs) that are leased from one another. The chain grows by one lease for
    /// each node between a program and the executor that it uses. Longer chains are refused.
    /// </summary>
    public const int ExecutorDepthMax = 16;

    /// <summary>
    /// Bytes that are charged for each entry of the bytecode cache besides its bytecode, so that the number of tiny entries has a bound.
    /// </summary>
    public const int BytecodeOverheadBytes = 512;

    /// <summary>
    /// The maximum number of executors that one program leases: one for each node that it starts programs on. Further leases fail as
    /// overloaded.
    /// </summary>
    public const int ProcessLeasesMax = 1_024;

    /// <summary>Bytes of a page of WebAssembly's memory (core specification, section 2.5.5).</summary>
    public const int WasmPageBytes = 64 << 10;

    /// <summary>The maximum length in characters of a program's arguments and environment together, about the limit of Linux.</summary>
    public const int ProcessTextMax = 1 << 20;

    /// <summary>
    /// A program's tables may have one element for this many bytes of its memory limit. So they add at most an eighth to its memory.
    /// </summary>
    public const int MemoryBytesPerTableElement = 64;

    /// <summary>
    /// The maximum number of output bytes that are buffered while the previous batch is being sent. At the limit, the program's write
    /// waits.
    /// </summary>
    public const int OutputBytesMax = 128 << 10;

    /// <summary>
    /// The maximum number of concurrent short compilations, and separately of long ones. An account can run only one of each kind, so it
    /// cannot block other accounts.
    /// </summary>
    public const int CompilationsMax = 2;

    /// <summary>Seconds after which a compilation counts as long. A hostile module can delay the short ones by no more than this.</summary>
    public const int ShortCompileSeconds = 2;

    /// <summary>Bytes of memory that a compilation gets even on a small host, because programs of a few megabytes need them.</summary>
    public const long CompileBytesMin = 384 << 20;

    /// <summary>
    /// The maximum number of modules that wait to be compiled in advance. Further ones are compiled only when a program is started from
    /// them.
    /// </summary>
    public const int PreparationsMax = 8;

    /// <summary>
    /// Milliseconds between two samples of the programs' processor use. Until the next sample, a new program may still use the processors
    /// that are reserved for the node.
    /// </summary>
    public const int SampleMilliseconds = 100;

    /// <summary>
    /// Seconds that the start of a program waits for the compiler. Then the start fails, and its compilation is cancelled.
    /// </summary>
    public const int CompileSecondsMax = 300;

    /// <summary>
    /// The maximum number of programs of a process tree or a session that are killed at a time. The rest wait for the next batch, so that
    /// exiting threads do not starve the node of processor time.
    /// </summary>
    public const int KillsMax = 64;

    /// <summary>
    /// Milliseconds that a batch of killed programs has to end. Then the next batch is killed anyway, so that a slow reader of output
    /// cannot delay it.
    /// </summary>
    public const int KillMilliseconds = 500;

    /// <summary>
    /// The maximum length in characters of the reason for a trap or a rejection. The rest is cut off, so that a module cannot fill the log.
    /// </summary>
    public const int ReasonCharactersMax = 500;

    /// <summary>
    /// Milliseconds between two checks of the programs' processor time and total memory. In this time, a program can fill about half a
    /// gigabyte of memory.
    /// </summary>
    public const int QuotaMilliseconds = 250;

    /// <summary>The maximum number of message leases that the node renews for one program. Further ones are refused.</summary>
    public const int ProgramLeasesMax = 64;

    /// <summary>
    /// The maximum size in bytes of the leased messages of a program, of which the node keeps a copy. At this limit, further leases are
    /// refused.
    /// </summary>
    public const int ProgramLeaseBytesMax = 4 << 20;

    /// <summary>
    /// The maximum number of accounts whose programs are time-sliced separately. Further accounts share these run queues.
    /// </summary>
    public const int RunQueuesMax = 8;

    /// <summary>
    /// The maximum size in bytes of a blob that a program reads in one call, which must fit a message. A larger one is refused.
    /// </summary>
    public const int BlobBytesMax = 32 << 20;
}
