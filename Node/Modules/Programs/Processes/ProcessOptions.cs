using Wetware.Host.Platform.Budget;
using Wetware.Host.Platform.Settings;
using Wetware.Wasm;
using Wetware.Wasm.Wasi;

namespace Wetware.Host.Services.Processes;

/// <summary>The limits for the WebAssembly programs of a node. Immutable. Use a <c>with</c> expression to change an option.</summary>
public sealed record ProcessOptions
{
    // These are typed as object. Fields of their real types would make every node load the assembly of the WebAssembly engine.
    private readonly object? _engines;
    private readonly object? _folders;

    /// <summary>The defaults.</summary>
    public static ProcessOptions Default { get; } = new();

    /// <summary>
    /// Engines besides the managed one, the preferred one first, such as <c>new WasmtimeEngine()</c> of Wetware.Wasmtime.
    /// </summary>
    public IReadOnlyList<IEngine> Engines
    {
        get => (IReadOnlyList<IEngine>?)_engines ?? [];
        init => _engines = value;
    }

    /// <summary>
    /// The name of the engine for programs that do not choose one. By default, it is the first of <see cref="Engines"/> that loads, or else
    /// the managed engine.
    /// </summary>
    [Setting("Engine of programs that name none: wasmtime or managed. By default, the first that loads.", "--engine", Value = "name")]
    public string Engine { get; init; } = "";

    /// <summary>The newest version of WebAssembly that programs may use. The managed engine supports only a part of version 3.</summary>
    [Setting("Newest version of WebAssembly that programs may use. The managed engine has a part of 3.", Min = "2", Max = "3")]
    public int WasmVersion { get; init; } = 3;

    /// <summary>The folders of this host that every program sees.</summary>
    public IReadOnlyList<Preopen> Folders
    {
        get => (IReadOnlyList<Preopen>?)_folders ?? [];
        init => _folders = value;
    }

    /// <summary>The maximum number of concurrent programs on the node. Each takes a thread and its memory.</summary>
    [Setting("Number of concurrent programs on the node.", Min = "0")]
    public int CountMax { get; init; } = 1024;

    /// <summary>The maximum number of concurrent programs of one session, including those that its programs start.</summary>
    [Setting("Number of concurrent programs of one session, including those that its programs start.", Min = "0")]
    public int SessionCountMax { get; init; } = 64;

    /// <summary>The maximum memory of one program in bytes; a whole number of 64 KiB pages.</summary>
    [Setting("Memory of one program; a whole number of 64 KiB pages.", Min = "64KiB", Max = "4GiB")]
    public long MemoryBytesMax { get; init; } = 256L << 20;

    /// <summary>
    /// The maximum memory of all programs together in bytes; 0 for half the memory budget. Beyond it, the largest programs are stopped.
    /// </summary>
    [Setting("Memory of all programs; 0 for half the memory budget. Beyond it, the largest programs are stopped.", Min = "0")]
    public long TotalMemoryBytesMax { get; init; }

    /// <summary>The total processor time that a program can use before it is stopped; null for no limit. Enforced only on Linux.</summary>
    [Setting("Processor time that a program can use on Linux. Unlimited by default.", Min = "10ms")]
    public TimeSpan? CpuTimeMax { get; init; }

    /// <summary>
    /// The number of processors that are reserved for the node on Linux while programs are busy. Programs always get at least one
    /// processor.
    /// </summary>
    [Setting("Processors that busy programs leave to the node on Linux. Programs always get one.", Min = "0")]
    public int ReservedProcessors { get; init; } = 1;

    /// <summary>The stack size of one program in bytes.</summary>
    [Setting("Stack of one program.", Min = "64KiB", Max = "64MiB")]
    public int StackBytes { get; init; } = 1 << 20;

    /// <summary>How long a program can run; null for no limit.</summary>
    [Setting("How long a program can run. Unlimited by default.", Min = "1ms")]
    public TimeSpan? WallTimeMax { get; init; }

    /// <summary>The number of instructions that a program can execute; 0 for no limit. Counting them slows programs down.</summary>
    [Setting("Number of instructions that a program can execute; 0 for no limit. Counting them slows programs down.", Min = "0")]
    public long FuelMax { get; init; }

    /// <summary>How long the program of a crawl can take for one page.</summary>
    [Setting("How long the program of a crawl can take for one page.", Min = "1ms")]
    public TimeSpan ItemTimeMax { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The maximum processor time to compile one program.</summary>
    [Setting("Processor time to compile one program.", Min = "100ms")]
    public TimeSpan CompileTimeMax { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>The maximum memory in bytes to compile one program. A host with little memory allows less.</summary>
    [Setting("Memory to compile one program. A small machine allows less.", Min = "128MiB")]
    public long CompileBytesMax { get; init; } = 2L << 30;

    /// <summary>The maximum size in bytes of the bytecode that the node caches. The least recently used bytecode is removed.</summary>
    [Setting("Size of the cache for bytecode. The least recently used bytecode is removed.", Min = "1")]
    public long BytecodeBytesMax { get; init; } = 256L << 20;

    /// <summary>The maximum size in bytes of the compiled modules that the node caches.</summary>
    [Setting("Size of the cache for compiled programs.", Min = "1")]
    public long CompiledBytesMax { get; init; } = 512L << 20;

    /// <summary>
    /// The folder in which compiled native code is cached across restarts. By default, <c>wetware</c> in the user's folder for caches.
    /// </summary>
    [Setting("Folder in which machine code outlives the process. By default, wetware in the user's folder for caches.", Value = "folder")]
    public string CodeFolder { get; init; } = "";

    /// <summary>The most bytes of machine code in <see cref="CodeFolder"/>; 0 keeps none.</summary>
    [Setting("Size of the machine code in that folder; 0 keeps none.", Min = "0")]
    public long CodeBytesMax { get; init; } = 1L << 30;

    /// <summary>
    /// The maximum total size in bytes of the private folders of all detached programs (those that the cluster keeps running) on the node.
    /// Each folder counts with its size limit.
    /// </summary>
    [Setting("Sum of the sizes of the private folders of detached programs. One account can have three quarters.", Min = "0")]
    public long FolderBytesMax { get; init; } = 16L << 30;

    /// <summary>The engine's options for one program with the given limits on memory and running time.</summary>
    internal StoreOptions StoreLimits(long memoryBytes, TimeSpan? wallTime) =>
        new()
        {
            MemoryPagesMax = (uint)(memoryBytes / Limits.WasmPageBytes),
            TableElementsMax = (uint)(memoryBytes / Limits.MemoryBytesPerTableElement),
            StackBytes = StackBytes,
            Fuel = FuelMax > 0 ? FuelMax : null,
            WallTimeMax = wallTime,
        };

    /// <summary>
    /// Returns these options with their limits fitted to a memory budget. Compilers and programs use memory outside the managed heap, so
    /// their limits come from the budget's total.
    /// </summary>
    internal ProcessOptions Within(MemoryBudget budget) =>
        this with
        {
            BytecodeBytesMax = Math.Min(BytecodeBytesMax, budget.Bytecode),
            CompiledBytesMax = Math.Min(CompiledBytesMax, budget.CompiledCode),
            CompileBytesMax = Math.Min(CompileBytesMax, Math.Max(budget.Total / 8, Limits.CompileBytesMin)),
            TotalMemoryBytesMax = TotalMemoryBytesMax > 0 ? TotalMemoryBytesMax : Math.Max(budget.Total / 2, 2 * MemoryBytesMax),
        };

    /// <summary>Returns why a value is invalid; null if all are valid.</summary>
    internal string? Reject() =>
        Setting.Of(typeof(ProcessOptions)).Select(setting => setting.Check(this)).FirstOrDefault(static refusal => refusal is not null);
}
