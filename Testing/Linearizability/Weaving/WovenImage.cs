using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Weaving;

/// <summary>The rewritten form of an assembly. It is made once in a process, and loaded anew for each test.</summary>
internal sealed class WovenImage
{
    private static readonly ConditionalWeakTable<Assembly, WovenImage> s_images = [];
    private static readonly Lock s_gate = new();
    private static int s_sites = 1;

    private readonly int _firstSite = s_sites;
    private readonly List<Site> _sites = [];
    private readonly byte[] _code;
    private readonly byte[] _symbols;

    private WovenImage(Assembly original, bool isLibrary)
    {
        using var resolver = new Resolver(AssemblyLoadContext.GetLoadContext(original)!);
        using var module = ModuleDefinition.ReadModule(
            original.Location,
            new()
            {
                AssemblyResolver = resolver,
                InMemory = true,
                SymbolReaderProvider = new DefaultSymbolReaderProvider(throwIfNoSymbol: false),
                ThrowIfSymbolsAreNotMatching = false,
            }
        );

        IsLibrary = isLibrary;
        IsUsers = IsBuiltHere(module, original.Location);

        // This drops code that was compiled ahead of time.
        module.Attributes = ModuleAttributes.ILOnly;
        module.Architecture = TargetArchitecture.I386;
        new ModuleWeaver(module, Register).Weave(inheritsStatics: !isLibrary, IsUsers && !isLibrary);
        using MemoryStream code = new(),
            symbols = new();
        module.Write(
            code,
            module.HasSymbols ? new() { SymbolStream = symbols, SymbolWriterProvider = new PortablePdbWriterProvider() } : new()
        );
        _code = code.ToArray();
        _symbols = symbols.ToArray();

        SiteId Register(Site site, SiteTraits traits)
        {
            _sites.Add(site);
            var origin = IsUsers ? SiteTraits.None : SiteTraits.InPackage;
            return new(s_sites++, traits | (isLibrary ? SiteTraits.InLibrary : origin));
        }
    }

    /// <summary>Whether the assembly comes with the runtime.</summary>
    public bool IsLibrary { get; }

    /// <inheritdoc cref="IsBuiltHere"/>
    public bool IsUsers { get; }

    /// <summary>The statements of the user's code.</summary>
    public IEnumerable<Site> Statements => _sites.Where(static site => site.Action == Site.Statement);

    /// <summary>
    /// Whether the assembly was built on this computer, as opposed to coming from a package: its symbol file or its source files exist.
    /// </summary>
    public static bool IsBuiltHere(ModuleDefinition module, string path) =>
        File.Exists(Path.ChangeExtension(path, ".pdb"))
        || File.Exists(
            module
                .GetTypes()
                .SelectMany(static type => type.Methods)
                .SelectMany(static method => method.DebugInformation.SequencePoints)
                .FirstOrDefault()
                ?.Document.Url
        );

    public static WovenImage Of(Assembly original, bool isLibrary)
    {
        lock (s_gate)
        {
            return s_images.GetValue(original, _ => new(original, isLibrary));
        }
    }

    public Site? Find(SiteId id) => _sites.ElementAtOrDefault(id.Number - _firstSite);

    public Assembly LoadInto(AssemblyLoadContext context)
    {
        using MemoryStream code = new(_code),
            symbols = new(_symbols);
        return context.LoadFromStream(code, _symbols.Length > 0 ? symbols : null);
    }

    /// <summary>Resolves a referenced assembly to the file that the original assembly's load context uses for it.</summary>
    private sealed class Resolver(AssemblyLoadContext context) : IAssemblyResolver
    {
        private readonly Dictionary<string, AssemblyDefinition> _read = [];

        public AssemblyDefinition Resolve(AssemblyNameReference name) => Resolve(name, new());

        public AssemblyDefinition Resolve(AssemblyNameReference name, ReaderParameters parameters)
        {
            parameters.AssemblyResolver = this;
            return _read.GetValueOrDefault(name.Name)
                ?? (_read[name.Name] = AssemblyDefinition.ReadAssembly(context.LoadFromAssemblyName(new(name.Name)).Location, parameters));
        }

        public void Dispose()
        {
            foreach (var assembly in _read.Values)
            {
                assembly.Dispose();
            }
        }
    }
}
