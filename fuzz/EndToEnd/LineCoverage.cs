using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;
using Wetware.Testing;

namespace Wetware.Fuzz.EndToEnd;

/// <summary>
/// Measures which lines of the node and the client the simulated runs execute. The usual tools report through files or sockets, or at an
/// orderly exit, and the simulator's worker process has none of these. So copies of the libraries set a flag at each statement, and each
/// run returns the flags.
/// </summary>
internal sealed class LineCoverage
{
    private const string FlagsType = "CoverageFlags";

    private static readonly string[] s_libraries =
    [
        "Wetware.Runtime",
        "Wetware.Client",
        "Wetware.Client.Hosting",
        "Wetware.Runtime.AspNetCore",
        "Wetware.Host",
        "Wetware.Protocol",
        "Wetware.Modules.Programs",
        "Wetware.Modules.Crawling",
        "Wetware.Modules.Ephemeral",
    ];

    private static readonly string[] s_replicated =
    [
        "Node/Runtime/Consensus",
        "Node/Runtime/Replication",
        "Node/Runtime/Control",
        "Node/Runtime/Services/Queues",
        "Node/Runtime/Services/Machines",
        "Client/Client/Queues",
        "Client/Client/Locks",
        "Client/Client/Machines",
    ];

    private readonly string _folder = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "planted", "coverage")).FullName;
    private readonly string _root = Mutants.Sources.Root();
    private readonly List<(string File, int Line)> _probes = [];
    private readonly HashSet<(string File, int Line)> _reached = [];

    public LineCoverage() => Images = Array.ConvertAll(s_libraries, Instrument);

    public string[] Images { get; }

    /// <summary>Runs in the simulator's worker process.</summary>
    public static async Task RunAsync(SimulatedCluster cluster)
    {
        await DefaultMix.RunAsync(cluster);
        cluster.Output = Convert.ToBase64String([
            .. s_libraries.SelectMany(static name =>
                (byte[])System.Reflection.Assembly.Load(name).GetType(FlagsType)!.GetFields()[0].GetValue(null)!
            ),
        ]);
    }

    public void Add(string output) =>
        _reached.UnionWith(
            _probes.Zip(Convert.FromBase64String(output)).Where(static one => one.Second > 0).Select(static one => one.First)
        );

    public void Print()
    {
        Array.ForEach(s_replicated, folder => Print(folder, [folder]));
        Print("these replicated services", s_replicated);
        Print("the node with its client and modules", [""]);
        var list = Path.Combine(_folder, "unreached.txt");
        File.WriteAllLines(list, _probes.Except(_reached).Order().Select(static one => $"{one.File}:{one.Line}"));
        Console.WriteLine($"the other lines: {list}");
    }

    private void Print(string title, string[] folders)
    {
        var lines = _probes.Distinct().Where(one => folders.Any(folder => one.File.StartsWith(folder, StringComparison.Ordinal))).ToList();
        Console.WriteLine($"{100.0 * lines.Count(_reached.Contains) / lines.Count, 5:F1} % of {lines.Count, 5} lines: {title}");
    }

    private string Instrument(string library)
    {
        using var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(AppContext.BaseDirectory);
        using var module = ModuleDefinition.ReadModule(
            Path.Combine(AppContext.BaseDirectory, $"{library}.dll"),
            new() { ReadSymbols = true, AssemblyResolver = resolver }
        );
        var flags = new FieldDefinition(
            "Flags",
            FieldAttributes.Public | FieldAttributes.Static | FieldAttributes.InitOnly,
            module.TypeSystem.Byte.MakeArrayType()
        );
        var first = _probes.Count;
        foreach (var method in module.GetTypes().SelectMany(static type => type.Methods).Where(static method => method.HasBody))
        {
            AddProbes(method, flags, first);
        }

        var initializer = new MethodDefinition(
            ".cctor",
            MethodAttributes.Static | MethodAttributes.SpecialName | MethodAttributes.RTSpecialName,
            module.TypeSystem.Void
        );
        var code = initializer.Body.GetILProcessor();
        code.Emit(OpCodes.Ldc_I4, _probes.Count - first);
        code.Emit(OpCodes.Newarr, module.TypeSystem.Byte);
        code.Emit(OpCodes.Stsfld, flags);
        code.Emit(OpCodes.Ret);
        module.Types.Add(
            new("", FlagsType, TypeAttributes.BeforeFieldInit, module.TypeSystem.Object) { Fields = { flags }, Methods = { initializer } }
        );
        var image = Path.Combine(_folder, $"{library}.dll");
        module.Write(image, new() { WriteSymbols = true });
        return image;
    }

    private void AddProbes(MethodDefinition method, FieldDefinition flags, int first)
    {
        var points = method.DebugInformation.GetSequencePointMapping();
        method.Body.SimplifyMacros();
        var code = method.Body.GetILProcessor();
        foreach (var (start, point) in points)
        {
            // A build in CI records its sources under /_, wherever they are.
            var file = Path.GetRelativePath(
                point.Document.Url.StartsWith("/_/", StringComparison.Ordinal) ? "/_" : _root,
                point.Document.Url
            );
            if (point.IsHidden || file.EndsWith(".g.cs", StringComparison.Ordinal))
            {
                continue;
            }

            // Branches and handlers refer to the first instruction, so that becomes the start of the probe.
            var moved = code.Create(OpCodes.Nop);
            (moved.OpCode, moved.Operand) = (start.OpCode, start.Operand);
            (start.OpCode, start.Operand) = (OpCodes.Ldsfld, flags);
            code.InsertAfter(start, moved);
            code.InsertBefore(moved, code.Create(OpCodes.Ldc_I4, _probes.Count - first));
            code.InsertBefore(moved, code.Create(OpCodes.Ldc_I4_1));
            code.InsertBefore(moved, code.Create(OpCodes.Stelem_I1));
            _probes.Add((file, point.StartLine));
        }
    }
}
