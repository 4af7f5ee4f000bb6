using System.Reflection;
using System.Runtime.InteropServices;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Wetware.Linearizability.Weaving;

namespace Wetware.Testing.Deterministic.Patching;

/// <summary>
/// A copy of this process's .NET runtime and application, patched to call the simulator's hooks. The worker, which is the child process
/// that runs the simulations, starts from this copy. Most of its files are symbolic links; the originals are only read.
/// </summary>
/// <param name="Host">The path of the copy's <c>dotnet</c> executable.</param>
/// <param name="Program">The assembly that starts the worker.</param>
/// <param name="StatefulPackages">The application's packages that have static fields.</param>
internal sealed record PrivateRuntime(string Host, string Program, string[] StatefulPackages)
{
    private const string Launcher = "Wetware.Testing.Worker";
    private const string Framework = "Microsoft.NETCore.App";

    private static readonly string[] s_frameworkModules =
    [
        "System.Private.CoreLib",
        "System.Net.Sockets",
        "System.Net.NameResolution",
        "System.Net.NetworkInformation",
        "System.IO.FileSystem.DriveInfo",
        "System.IO.FileSystem.Watcher",
        "System.Diagnostics.Process",
    ];

    /// <summary>
    /// The Wetware assemblies that are patched, because they import functions of the C library, or take locks and leases.
    /// </summary>
    private static readonly string[] s_ownModules =
    [
        "Wetware.Core",
        "Wetware.Client",
        "Wetware.Rpc",
        "Wetware.Raft",
        "Wetware.Runtime",
        "Wetware.Wasm",
        "Wetware.Modules.Programs",
    ];

    /// <summary>Files whose real path, with links resolved, tells the runtime where to look for its other files.</summary>
    private static readonly string[] s_anchors = ["libcoreclr.so", "libhostpolicy.so", $"{Framework}.deps.json"];

    /// <summary>Why no patched runtime can be made for this process; null if one can be made.</summary>
    public static string? Obstacle =>
        !OperatingSystem.IsLinux() || RuntimeInformation.ProcessArchitecture != Architecture.X64
            ? $"the cluster simulator needs Linux on x64, not {RuntimeInformation.RuntimeIdentifier}; use WSL or a container"
        : Environment.Version.Major != 11 ? $"the cluster simulator needs .NET 11, not {Environment.Version}"
        : !File.Exists(Path.Combine(Installation, "dotnet"))
            ? "the cluster simulator needs an installed .NET, not a self-contained application"
        : null;

    private static string FrameworkFolder => Path.TrimEndingDirectorySeparator(RuntimeEnvironment.GetRuntimeDirectory());

    private static string Installation => Path.GetFullPath(Path.Combine(FrameworkFolder, "../../.."));

    /// <exception cref="PlatformNotSupportedException">The platform is not supported, or the target of a hook is missing.</exception>
    public static PrivateRuntime Prepare(Assembly scenario, string[] replacements, MethodInfo main)
    {
        if (Obstacle is { } obstacle)
        {
            throw new PlatformNotSupportedException(obstacle);
        }

        var cache = new FolderCache(FolderCache.DefaultRoot);
        var hooks = Hook.FindAll();
        var paths = AssemblyPaths(scenario);
        Array.ForEach(replacements, path => paths[Path.GetFileNameWithoutExtension(path)] = path);
        var patcher = new AssemblyPatcher(cache, hooks, paths);
        var patched = new Dictionary<string, string>(paths);
        foreach (var name in s_frameworkModules.Concat(s_ownModules))
        {
            patched[name] = patcher.Patch(paths[name], ModuleRole.Hooked);
        }

        if (
            Array.Find(hooks, hook => hook is { IsOfApplication: false, IsOptional: false } && !patcher.Found.Contains(hook.Target)) is
            { } missing
        )
        {
            throw ModulePatcher.Unknown(missing.Target);
        }

        List<string> users = [scenario.GetName().Name!];
        HashSet<string> packages = [];
        foreach (var (name, path) in paths.Where(one => IsForeign(one.Key, one.Value) && one.Value != scenario.Location))
        {
            var role = AssemblyPatcher.RoleOf(path);
            if (role is not null)
            {
                patched[name] = patcher.Patch(path, role.Value);
            }

            if (role == ModuleRole.Application)
            {
                users.Add(name);
            }
            else
            {
                packages.Add(name);
            }
        }

        var deployed = paths.Where(static one => !IsInstalled(one.Value)).ToDictionary();
        deployed[users[0]] = scenario.Location;
        var stateful = ApplicationPackages.WithStaticFields(deployed, users, packages);

        patched[scenario.GetName().Name!] = patcher.Patch(scenario.Location, ModuleRole.Scenario);

        // Find the framework assemblies of which a package brings a later version. They must be replaced here, because the worker has no
        // deps.json that would give the package precedence.
        var replaced = paths
            .Where(static one => Path.GetDirectoryName(one.Value) != FrameworkFolder)
            .Select(static one => one.Key)
            .Where(static name => File.Exists(Path.Combine(FrameworkFolder, $"{name}.dll")))
            .Order(StringComparer.Ordinal);
        var modules = s_frameworkModules.Union(replaced).ToArray();
        var runtime = cache.GetOrBuild(modules.Select(name => patched[name]), folder => CopyRuntime(folder, modules, patched));
        var own = paths
            .Where(static one => Path.GetDirectoryName(one.Value) != FrameworkFolder)
            .Select(one => patched[one.Key])
            .Order()
            .ToArray();
        var application = cache.GetOrBuild([runtime, .. own], folder => LinkApplication(folder, own, main));
        cache.DeleteExpired();
        return new(Path.Combine(runtime, "dotnet"), Path.Combine(application, $"{Launcher}.dll"), stateful);
    }

    /// <summary>
    /// Whether an assembly belongs to the application or its packages, and not to .NET, to Wetware, or to the tools that run a test.
    /// </summary>
    private static bool IsForeign(string name, string path) =>
        !IsInstalled(path) && !name.StartsWith("Wetware.", StringComparison.Ordinal) && !Sandbox.IsTestTool(name);

    private static bool IsInstalled(string path) => path.StartsWith(Path.Combine(Installation, "shared"), StringComparison.Ordinal);

    private static Dictionary<string, string> AssemblyPaths(Assembly scenario) =>
        ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!)
            .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Concat(Directory.GetFiles(Path.GetDirectoryName(scenario.Location)!, "*.dll"))
            .DistinctBy(Path.GetFileName)
            .ToDictionary(static path => Path.GetFileNameWithoutExtension(path));

    private static void CopyRuntime(string folder, string[] modules, Dictionary<string, string> patched)
    {
        File.Copy(Path.Combine(Installation, "dotnet"), Path.Combine(folder, "dotnet"));
        Directory.CreateSymbolicLink(Path.Combine(folder, "host"), Path.Combine(Installation, "host"));
        var framework = Directory.CreateDirectory(Path.Combine(folder, Path.GetRelativePath(Installation, FrameworkFolder))).FullName;
        foreach (var file in Directory.GetFiles(FrameworkFolder))
        {
            var name = Path.GetFileNameWithoutExtension(file);
            var to = Path.Combine(framework, Path.GetFileName(file));
            if (s_anchors.Contains(Path.GetFileName(file)))
            {
                File.Copy(file, to);
            }
            else
            {
                File.CreateSymbolicLink(to, modules.Contains(name) ? patched[name] : file);
            }
        }
    }

    private static void LinkApplication(string folder, string[] assemblies, MethodInfo main)
    {
        foreach (var file in assemblies.Concat(assemblies.Select(static path => Path.ChangeExtension(path, ".pdb")).Where(File.Exists)))
        {
            File.CreateSymbolicLink(Path.Combine(folder, Path.GetFileName(file)), file);
        }

        using var launcher = ModuleDefinition.CreateModule(Launcher, ModuleKind.Console);
        var program = new TypeDefinition("", "Program", Mono.Cecil.TypeAttributes.Class, launcher.ImportReference(typeof(object)));
        launcher.Types.Add(program);
        launcher.EntryPoint = new("Main", Mono.Cecil.MethodAttributes.Static, launcher.TypeSystem.Void);
        program.Methods.Add(launcher.EntryPoint);
        var code = launcher.EntryPoint.Body.GetILProcessor();
        code.Emit(OpCodes.Call, launcher.ImportReference(main));
        code.Emit(OpCodes.Ret);
        launcher.Write(Path.Combine(folder, $"{Launcher}.dll"));
        File.WriteAllText(
            Path.Combine(folder, $"{Launcher}.runtimeconfig.json"),
            $$"""{ "runtimeOptions": { "framework": { "name": "{{Framework}}", "version": "{{Path.GetFileName(FrameworkFolder)}}" } } }"""
        );
    }
}
