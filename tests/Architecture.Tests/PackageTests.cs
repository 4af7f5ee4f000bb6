using System.Text.Json;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Wetware.Architecture.Tests.Code;

namespace Wetware.Architecture.Tests;

/// <summary>What the packages tell their users.</summary>
public class PackageTests
{
    [Fact]
    public void Each_package_has_a_readme_that_needs_no_checkout()
    {
        var packed = Regex
            .Matches(File.ReadAllText(Path.Combine(Sources.Root, "Native.sln")), @"[^""]+\.csproj", default, TimeSpan.FromSeconds(10))
            .Select(static path => Path.Combine(Sources.Root, path.Value.Replace('\\', '/')))
            .Where(static project => XDocument.Load(project).Descendants("IsPackable").Any(static packs => packs.Value == "true"))
            .ToArray();
        Assert.NotEmpty(packed);
        Assert.All(packed, static project =>
            Assert.DoesNotMatch(@"\]\((?!https://)", File.ReadAllText(Path.Combine(Path.GetDirectoryName(project)!, "PACKAGE.md")))
        );
    }

    [Fact]
    public void The_notices_name_each_library_of_ww()
    {
        var named = File.ReadLines(Path.Combine(Sources.Root, "THIRD-PARTY-NOTICES.txt"))
            .SelectMany(static line => line.Split(", "))
            .ToHashSet();
        using var manifest = JsonDocument.Parse(File.ReadAllBytes(Path.Combine(Sources.Root, "Cli/bin/Release/net10.0/ww.deps.json")));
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
