namespace Wetware.Wasm.Binary;

/// <summary>The content of a module, section by section. The decoder does not check indices; the validation does.</summary>
internal sealed class ModuleDefinition
{
    public List<FunctionType> Types { get; } = [];

    public List<ModuleImport> Imports { get; } = [];

    /// <summary>The type index of every function: imported ones first.</summary>
    public List<uint> Functions { get; } = [];

    public List<TableType> Tables { get; } = [];

    public List<SizeRange> Memories { get; } = [];

    /// <summary>The type of every global: imported ones first.</summary>
    public List<GlobalType> Globals { get; } = [];

    public List<ModuleGlobal> OwnGlobals { get; } = [];

    public List<ModuleExport> Exports { get; } = [];

    public List<ElementSegment> Elements { get; } = [];

    public List<DataSegment> Data { get; } = [];

    public List<FunctionBody> Bodies { get; } = [];

    public Dictionary<uint, string> FunctionNames { get; } = [];

    public uint? Start { get; set; }

    public uint? DataCount { get; set; }

    public int ImportedFunctions { get; set; }

    public int ImportedGlobals { get; set; }

    public int ImportedTables { get; set; }

    public int ImportedMemories { get; set; }

    /// <summary>
    /// The index of the memory that host functions access: the export "memory", or else the first one. Set by the validation.
    /// </summary>
    public int HostMemory { get; set; }

    /// <summary>The type index of every tag: imported ones first.</summary>
    public List<uint> Tags { get; } = [];

    /// <summary>
    /// The functions to which references are allowed: those in exports, globals and element segments. Set by the validation.
    /// </summary>
    public HashSet<uint> DeclaredReferences { get; } = [];

    /// <summary>
    /// Maps an offset in the decoded bytes to the offset in the module as the user gave it. The two differ if legacy exception instructions
    /// were translated before the decoding.
    /// </summary>
    public Func<int, int> Origin { get; set; } = static offset => offset;

    public FunctionType TypeOf(uint function) => Types[(int)Functions[(int)function]];

    public FunctionType TypeOfTag(uint tag) => Types[(int)Tags[(int)tag]];

    public string NameOf(int function) => FunctionNames.TryGetValue((uint)function, out var name) ? name : $"function {function}";
}
