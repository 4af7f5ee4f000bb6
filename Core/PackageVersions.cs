using System.Reflection;
using System.Runtime.Loader;

namespace Wetware.Core;

/// <summary>
/// Checks that all Wetware assemblies of the application have one version. They share internals and the cluster level.
/// With mixed versions, a node could create a cluster at a level that some of its assemblies do not
/// implement.
/// </summary>
/// <remarks>
/// Packages up to 0.6.3 accept any later version of their dependencies, and have no check of their own. Every package depends on Core, so
/// NuGet gives any mix the newest Core. That is why the check is here.
/// </remarks>
internal static class PackageVersions
{
    /// <summary>The assemblies of all packages that an application can reference. Each package has the name of its assembly.</summary>
    public static IReadOnlyList<string> Names =>
        [
            "Wetware.AspNetCore",
            "Wetware.Aspire",
            "Wetware.Capnp",
            "Wetware.Client",
            "Wetware.Client.Hosting",
            "Wetware.Core",
            "Wetware.Crawler",
            "Wetware.Extensions",
            "Wetware.Host",
            "Wetware.Hosting",
            "Wetware.Linearizability",
            "Wetware.Membership",
            "Wetware.Modules.Crawling",
            "Wetware.Modules.Ephemeral",
            "Wetware.Modules.Programs",
            "Wetware.Orleans",
            "Wetware.Protocol",
            "Wetware.Queue",
            "Wetware.Raft",
            "Wetware.Rom",
            "Wetware.Rpc",
            "Wetware.Runtime",
            "Wetware.Runtime.AspNetCore",
            "Wetware.Testing",
            "Wetware.Wasm",
            "Wetware.Wasmtime",
            "Wetware.Wolverine",
        ];

    /// <exception cref="WetwareException">The versions differ. The message names the packages to update.</exception>
    public static void RequireSame()
    {
        if (Application.Mismatch is { } mismatch)
        {
            throw new WetwareException(FailureReason.Unsupported, mismatch);
        }
    }

    /// <summary>Returns a message that says which packages to update; null if all have the same version.</summary>
    public static string? Compare(IReadOnlyCollection<(string Name, string Version)> packages)
    {
        var newest = packages
            .Select(static package => package.Version)
            .OrderBy(Precedence)
            .ThenBy(static version => version, StringComparer.Ordinal)
            .LastOrDefault();
        var older = packages
            .Where(package => package.Version != newest)
            .Select(static package => $"{package.Name} {package.Version}")
            .Order(StringComparer.Ordinal)
            .ToArray();
        return older.Length == 0
            ? null
            : $"the application mixes releases of Wetware, whose packages must have one version: update {string.Join(", ", older)} to {newest}";
    }

    /// <summary>
    /// The sort key of a version. It orders by the numbers, and puts a release after its prereleases. Prereleases are ordered by their
    /// length, so that alpha.10 comes after alpha.9.
    /// </summary>
    private static (Version? Numbers, bool IsRelease, int Length) Precedence(string version)
    {
        var parts = version.Split('-', 2);
        return (Version.TryParse(parts[0], out var numbers) ? numbers : null, parts.Length == 1, version.Length);
    }

    private static List<(string Name, string Version)> Find()
    {
        // Check only this assembly's load context, because plugins in other contexts may use a different Wetware release.
        var context = AssemblyLoadContext.GetLoadContext(typeof(PackageVersions).Assembly) ?? AssemblyLoadContext.Default;
        var names = Names;

        // Load no further packages in a bundled program such as ww (Wetware's command-line tool), whose assemblies all come from one build.
        // Loading all packages would needlessly load ww's web server.
        if (context == AssemblyLoadContext.Default && !(AppContext.TryGetSwitch("Wetware.IsBundled", out var isBundled) && isBundled))
        {
            LoadReferenced(names);
        }

        var found = new List<(string, string)>();
        foreach (var assembly in context.Assemblies)
        {
            // Releases have the assembly version MAJOR.0.0.0, so only the informational version tells them apart.
            if (
                assembly.FullName?.Split(',')[0] is { } name
                && names.Contains(name)
                && assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>() is { } attribute
            )
            {
                found.Add((name, attribute.InformationalVersion.Split('+')[0]));
            }
        }

        return found;
    }

    /// <summary>
    /// Loads the packages that the application has not used yet. With Native AOT, all are loaded already. A single-file application has no
    /// list of its assembly files, so only those that it has used are checked.
    /// </summary>
    private static void LoadReferenced(IReadOnlyList<string> names)
    {
        var paths = AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES") as string ?? "";
        foreach (var name in names)
        {
            try
            {
                if (paths.Contains($"{Path.DirectorySeparatorChar}{name}.dll", StringComparison.Ordinal))
                {
                    _ = Assembly.Load(name);
                }
            }
            catch (Exception failure) when (failure is IOException or BadImageFormatException)
            {
                // Ignored: an assembly that cannot be loaded never runs, so its version does not matter.
            }
        }
    }

    /// <summary>Caches the result of the check. It is a separate class, so that the assemblies are read once, at the first check.</summary>
    private static class Application
    {
        public static readonly string? Mismatch = Compare(Find());
    }
}
