using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using Wetware.Linearizability.Races;
using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability.Weaving;

/// <summary>
/// A second, rewritten copy of the code under test and of the libraries that it uses, with static state of its own. Its types differ from
/// the originals, so objects enter and leave it as copies. The core library, this package and the test frameworks are shared: they are not
/// rewritten, and both sides use the same assembly.
/// </summary>
internal sealed class Sandbox : AssemblyLoadContext, IDisposable
{
    private static readonly string[] s_shared =
    [
        "FsCheck",
        "FSharp.Core",
        "Mono.Cecil",
        "xunit",
        "nunit",
        "TUnit",
        "MSTest",
        "Microsoft.Testing",
        "Microsoft.TestPlatform",
        "Microsoft.VisualStudio.TestPlatform",
        "Microsoft.VisualStudio.CodeCoverage",
        "Microsoft.CodeCoverage",
    ];

    /// <summary>
    /// These assemblies only forward types. The sandbox needs its own copies, so that they forward to the rewritten types.
    /// </summary>
    private static readonly string[] s_facades = ["netstandard", "mscorlib", "System", "System.Core"];

    private readonly ConcurrentDictionary<Assembly, (Assembly Original, WovenImage Image)> _woven = [];
    private readonly Dictionary<string, Assembly> _loaded = [];
    private readonly ConcurrentDictionary<Assembly, bool> _notRewritten = [];
    private readonly Assembly _entry;
    private readonly string[] _libraries;
    private readonly Assembly[] _shared;

    /// <param name="entry">The test's assembly. Other assemblies are resolved as they are for it.</param>
    /// <param name="libraries">The assemblies of the base library that are rewritten too.</param>
    /// <param name="shared">Further assemblies that are shared instead of rewritten.</param>
    public Sandbox(Assembly entry, string[] libraries, params Assembly[] shared)
        : base("controlled schedules", isCollectible: true)
    {
        _entry =
            entry.Location.Length > 0
                ? entry
                : throw new NotSupportedException("code can only be rewritten from its file; do not publish the tests as a single file");
        _libraries = libraries;
        _shared = [typeof(Sandbox).Assembly, .. shared];
        Outward = new(assembly => _woven.TryGetValue(assembly, out var woven) ? woven.Original : assembly);
        Inward = new(assembly => assembly.IsDynamic || assembly == typeof(object).Assembly ? assembly : Copy(assembly))
        {
            Reverse = Outward,
        };
    }

    public TypeMap Inward { get; }

    public TypeMap Outward { get; }

    /// <summary>Resets static fields between runs; null if they keep their values. Set it before any rewritten code runs.</summary>
    public StaticFields? Statics { get; set; }

    /// <summary>
    /// The shared assemblies that rewritten code has asked for, apart from the base library, this package, test tools, and those passed to the
    /// constructor.
    /// </summary>
    public IEnumerable<Assembly> NotRewritten => _notRewritten.Keys;

    /// <inheritdoc cref="WovenImage.Statements"/>
    public IEnumerable<Site> Statements => _woven.Values.SelectMany(static woven => woven.Image.Statements);

    /// <summary>
    /// Whether an assembly belongs to a test framework or a coverage collector, or is a dependency of this package, such as FsCheck.
    /// </summary>
    public static bool IsTestTool(string name) =>
        Array.Exists(s_shared, start => $"{name}.".StartsWith(start + ".", StringComparison.OrdinalIgnoreCase));

    public static void BeginStaticConstructor(RuntimeTypeHandle handle)
    {
        var type = Type.GetTypeFromHandle(handle)!;
        ((Sandbox)GetLoadContext(type.Assembly)!).Statics?.BeginConstructor(type);
    }

    public static void EndStaticConstructor(RuntimeTypeHandle handle)
    {
        var type = Type.GetTypeFromHandle(handle)!;
        var sandbox = (Sandbox)GetLoadContext(type.Assembly)!;
        if (type.Name != ModuleWeaver.ModuleType)
        {
            InheritStatics(sandbox, type);
        }

        sandbox.Statics?.EndConstructor(type);
    }

    /// <summary>
    /// Copies the current values of a type's static fields into the sandbox, because the test may have set them to configure the code under
    /// test. Outside the test's own assembly, only scalar values are copied, because objects may be in use.
    /// </summary>
    private static void InheritStatics(Sandbox sandbox, Type type)
    {
        var original = sandbox.Outward.Of(type);
        foreach (
            var field in original
                .GetFields(StaticSnapshot.Statics)
                .Where(static field => !field.IsInitOnly && !field.IsLiteral && !field.IsDefined(typeof(ThreadStaticAttribute)))
        )
        {
            // If the sandbox's field already holds an object of the base library, such as a lock or a random generator, keep it. The
            // original's object would be shared, not copied.
            var own = type.GetField(field.Name, StaticSnapshot.Statics)!;
            var isCopied =
                original.Assembly == sandbox._entry
                && (own.GetValue(null) is null or Delegate || !Shape.IsIn(own.GetValue(null)!.GetType(), "System"));
            if (isCopied || Shape.IsScalar(field.FieldType) || field.FieldType == typeof(TimeSpan))
            {
                own.SetValue(null, new ObjectCopier(sandbox.Inward, new()).Copy(field.GetValue(null)));
            }
        }
    }

    public Site? Find(SiteId id) => _woven.Values.Select(woven => woven.Image.Find(id)).FirstOrDefault(static site => site is not null);

    public bool Contains(Assembly assembly) => _woven.ContainsKey(assembly);

    public bool IsUsers(SiteId site) => _woven.Any(one => one.Value.Image.Find(site) is not null && IsUsers(one.Key));

    public bool IsUsers(Assembly copy) => _woven.TryGetValue(copy, out var woven) && (woven.Original == _entry || woven.Image.IsUsers);

    public bool IsPackage(Assembly copy) => Contains(copy) && !IsUsers(copy) && !_woven[copy].Image.IsLibrary;

    public void Dispose()
    {
        // Clear the tables that refer to the sandbox's types. The runtime cannot unload the context while any such reference remains.
        _woven.Clear();
        Statics = null;
        Inward.Clear();
        Outward.Clear();
        lock (_loaded)
        {
            _loaded.Clear();
        }

        Unload();
    }

    protected override Assembly? Load(AssemblyName assemblyName) =>
        string.IsNullOrEmpty(assemblyName.CultureName) ? Copy(GetLoadContext(_entry)!.LoadFromAssemblyName(assemblyName)) : null;

    /// <summary>Loads a native library from where the test's assembly would. A rewritten assembly has no folder to search.</summary>
    protected override nint LoadUnmanagedDll(string unmanagedDllName) =>
        NativeLibrary.TryLoad(unmanagedDllName, _entry, null, out var library) ? library : 0;

    private Assembly Copy(Assembly original)
    {
        var name = original.GetName().Name!;
        var isLibrary = ThreadSafety.IsBaseLibrary(original);
        var isShared =
            original.Location.Length == 0
            || _shared.Contains(original)
            || (isLibrary && !_libraries.Contains(name))
            || (original != _entry && IsTestTool(name));
        if (s_facades.Contains(name))
        {
            return LoadFromAssemblyPath(original.Location);
        }

        if (isShared)
        {
            if (!isLibrary && !_shared.Contains(original) && !IsTestTool(name))
            {
                _notRewritten[original] = true;
            }

            return original;
        }

        lock (_loaded)
        {
            if (!_loaded.TryGetValue(name, out var copy))
            {
                var image = WovenImage.Of(original, isLibrary);
                _loaded[name] = copy = image.LoadInto(this);
                _woven[copy] = (original, image);
            }

            return copy;
        }
    }
}
