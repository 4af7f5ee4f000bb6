using System.Text.Json;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Wetware.Architecture.Tests.Code;
using Wetware.Tooling.Processes;

namespace Wetware.Architecture.Tests;

/// <summary>What the packages tell their users.</summary>
public class PackageTests
{
    private static string[] Packed =>
        [
            .. Regex
                .Matches(File.ReadAllText(Path.Combine(Sources.Root, "Native.sln")), @"[^""]+\.csproj", default, TimeSpan.FromSeconds(10))
                .Select(static path => Path.Combine(Sources.Root, path.Value.Replace('\\', '/')))
                .Where(static project => XDocument.Load(project).Descendants("IsPackable").Any(static packs => packs.Value == "true")),
        ];

    [Fact]
    public void The_check_of_versions_knows_each_library()
    {
        var libraries = Packed
            .Select(static project => XDocument.Load(project))
            .Where(static project => !project.Descendants("PackAsTool").Any() && !project.Descendants("PackageType").Any())
            .Select(static project => project.Descendants("AssemblyName").Single().Value);
        var known = typeof(Core.PeerId).Assembly.GetType("Wetware.Core.PackageVersions")!.GetProperty("Names")!.GetValue(null);
        Assert.Equal(libraries.Order(StringComparer.Ordinal), (IEnumerable<string>)known!, StringComparer.Ordinal);
    }

    [Theory]
    [InlineData("deploy/kubernetes/wetware.yaml", "image: wetware:")]
    [InlineData("deploy/kubernetes/ephemeral.yaml", "image: wetware:")]
    [InlineData("docs/guides/capnp.md", "Include=\"Wetware.Hosting\" Version=\"")]
    public void An_example_names_the_current_version(string file, string prefix)
    {
        var version = XDocument.Load(Path.Combine(Sources.Root, "Directory.Build.props")).Descendants("Version").First().Value;
        Assert.Contains(prefix + version, File.ReadAllText(Path.Combine(Sources.Root, file)), StringComparison.Ordinal);
    }

    [Fact]
    public void The_runtime_takes_its_highest_level_from_no_other_assembly()
    {
        var max = typeof(Protocol.ClusterLevel).GetProperty(nameof(Protocol.ClusterLevel.Max))!.GetMethod!;
        Assert.Empty(
            from method in CodeGraph.Instance.Methods
            where method.Module.Assembly.GetName().Name == "Wetware.Runtime" && CodeGraph.Instance.UsesOf(method).Contains(max)
            select $"{method.DeclaringType}.{method.Name}"
        );
    }

    /// <summary>
    /// The build target UseExactProjectVersions relies on internal names of the SDK, and would have no effect if they changed.
    /// </summary>
    [Fact]
    public async Task A_package_depends_on_exactly_its_own_version_of_the_others()
    {
        string[] arguments =
        [
            "msbuild",
            "Raft",
            "-t:_GetProjectReferenceVersions",
            "-getItem:_ProjectReferencesWithVersions",
            "-nodeReuse:false",
        ];
        var start = ChildProcess.Describe("dotnet", arguments, Pipes.Output);
        start.WorkingDirectory = Sources.Root;
        using var result = JsonDocument.Parse((await ChildProcess.RunAsync(start, TestContext.Current.CancellationToken)).Output);
        var core = Assert.Single(result.RootElement.GetProperty("Items").GetProperty("_ProjectReferencesWithVersions").EnumerateArray());
        Assert.Equal($"[{Host.RuntimeOptions.Version}]", core.GetProperty("ProjectVersion").GetString());
    }

    [Fact]
    public void Each_package_has_a_readme_that_needs_no_checkout()
    {
        Assert.NotEmpty(Packed);
        Assert.All(Packed, static project =>
            Assert.DoesNotMatch(@"\]\((?!https://)", File.ReadAllText(Path.Combine(Path.GetDirectoryName(project)!, "PACKAGE.md")))
        );
    }

    [Fact]
    public void The_notices_name_each_library_of_ww()
    {
        var named = File.ReadLines(Path.Combine(Sources.Root, "THIRD-PARTY-NOTICES.txt"))
            .SelectMany(static line => line.Split(", "))
            .ToHashSet();
        using var manifest = JsonDocument.Parse(File.ReadAllBytes(Path.Combine(Sources.Root, "Cli/bin/Release/net11.0/ww.deps.json")));
        var libraries = manifest
            .RootElement.GetProperty("libraries")
            .EnumerateObject()
            .Where(static library => library.Value.GetProperty("type").GetString() == "package")
            .Select(static library => library.Name.Split('/')[0])
            .ToArray();
        Assert.Contains("Wasmtime", libraries);
        Assert.DoesNotContain(libraries, name => !named.Contains(name) && !named.Contains(name.Split('.')[0] + ".*"));
    }
}
