using System.Diagnostics;
using System.Reflection;
using System.Reflection.PortableExecutable;
using System.Runtime.Loader;
using Wetware.Bench.Start;

namespace Wetware.Bench.Brokers;

/// <summary>A build of <c>ww</c> with the libraries in its folder, so that a baseline is measured with its own client and embedded node.</summary>
internal sealed class WwBuild
{
    private readonly Assembly _bench = typeof(WwBuild).Assembly;

    public WwBuild(string program)
        : this(program, isIsolated: program != WwProgram.Built) { }

    private WwBuild(string program, bool isIsolated)
    {
        Program = program;
        var folder = Path.GetDirectoryName(program)!;
        if (program != WwProgram.Built)
        {
            var version = FileVersionInfo.GetVersionInfo(ClientOf(program)).ProductVersion!.Split('+')[0];
            Name = $"Wetware {version} in {folder}";
        }

        if (isIsolated)
        {
            _bench = new Libraries(folder).LoadFromAssemblyPath(_bench.Location);
        }
    }

    public static WwBuild Own { get; } = new(WwProgram.Built);

    public string Name { get; } = "Wetware";

    public string Program { get; }

    /// <summary>Whether its libraries are ReadyToRun, as those of a published build are.</summary>
    public bool IsCompiledAhead
    {
        get
        {
            using var library = new PEReader(File.OpenRead(ClientOf(Program)));
            return library.PEHeaders.CorHeader!.ManagedNativeHeaderDirectory.Size > 0;
        }
    }

    public static string ClientOf(string program) => Path.Combine(Path.GetDirectoryName(program)!, "Wetware.Client.dll");

    /// <summary>Returns this build with the libraries of its folder, even if this program has its own copy of them.</summary>
    public WwBuild Isolate() => _bench == typeof(WwBuild).Assembly ? new(Program, isIsolated: true) : this;

    /// <summary>
    /// Returns a static method of this program, linked to the build's libraries. The method's signature may use only types of the .NET base
    /// library, because the build's load context has its own copies of this program's and Wetware's types.
    /// </summary>
    public T Link<T>(T method)
        where T : Delegate => ((MethodInfo)_bench.ManifestModule.ResolveMethod(method.Method.MetadataToken)!).CreateDelegate<T>();

    private sealed class Libraries(string folder) : AssemblyLoadContext
    {
        // A library that is missing from the build's folder is an error. Otherwise, the default load context would silently supply this
        // program's copy.
        protected override Assembly? Load(AssemblyName assemblyName) =>
            assemblyName.Name!.StartsWith("Wetware.", StringComparison.Ordinal)
                ? LoadFromAssemblyPath(Path.Combine(folder, assemblyName.Name + ".dll"))
                : null;
    }
}
