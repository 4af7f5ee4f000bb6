using System.IO.Compression;
using System.Text.Json;
using System.Xml.Linq;
using Wetware.Cli.Tests.Crashes;
using Wetware.Cli.Tests.Programs;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Packages;

/// <summary>The client package, used by a program outside this repository, from a feed.</summary>
[Long]
public sealed class PackageTests : IDisposable
{
    private static readonly string[] s_packed = ["Core", "Rpc/Capnp", "Rpc/Rpc", "Protocol", "Client/Client"];
    private readonly Folder _folder = new();

    private string Feed => Path.Combine(_folder.FullPath, "feed");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_program_outside_the_tree_publishes_consumes_and_acks_over_three_nodes()
    {
        var version = $"0.0.0-test.{Environment.ProcessId}";
        var filter = _folder.File("client.slnf");
        var projects = s_packed.Select(static folder => $"{folder}/{Path.GetFileName(folder)}.csproj");
        var solution = new { path = Path.Combine(Conformance.Root, "Native.sln"), projects };
        await File.WriteAllTextAsync(filter, JsonSerializer.Serialize(new { solution }), TestContext.Current.CancellationToken);
        await RunAsync(
            Conformance.Root,
            ["pack", filter, "--no-build", "-m:1", "-c", "Release", "-o", Feed, $"-p:PackageVersion={version}", "-v", "q", "-nologo"]
        );

        // The feed is the only source, so a dependency on another package fails the restore.
        File.Copy(BouncyCastle(), Path.Combine(Feed, Path.GetFileName(BouncyCastle())));
        Assert.Equal(
            s_packed.Select(static folder => "Wetware." + Path.GetFileName(folder)).Order().Prepend("BouncyCastle.Cryptography"),
            Dependencies("Wetware.Client").Append("Wetware.Client").Order()
        );
        var program = Path.Combine(_folder.FullPath, "program");
        Directory.CreateDirectory(program);
        File.Copy(Path.Combine(Conformance.Root, "samples", "Client", "Program.cs"), Path.Combine(program, "Program.cs"));
        await File.WriteAllTextAsync(Path.Combine(program, "program.csproj"), Project(version), TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(Path.Combine(program, "nuget.config"), Sources(), TestContext.Current.CancellationToken);
        await RunAsync(program, ["build", "-c", "Release", "-o", "out", "-v", "q", "-nologo"]);

        using var cluster = await Trio.StartAsync();
        string[] addresses = [.. cluster.Nodes.Select(static node => node.Address)];
        Assert.Equal("tea\n1 of 1 orders done\n", await RunAsync(program, ["out/program.dll", .. addresses]));
        Assert.Equal("tea\n2 of 2 orders done\n", await RunAsync(program, ["out/program.dll", .. addresses.Reverse()]));
    }

    private static string Project(string version) =>
        $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <UseAppHost>false</UseAppHost>
                <NuGetAudit>false</NuGetAudit>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="Wetware.Client" Version="{version}" />
              </ItemGroup>
            </Project>
            """;

    private string Sources() =>
        $"""
            <configuration>
              <config>
                <add key="globalPackagesFolder" value="{Path.Combine(_folder.FullPath, "packages")}" />
              </config>
              <packageSources>
                <clear />
                <add key="packed" value="{Feed}" />
              </packageSources>
            </configuration>
            """;

    /// <summary>The path of BouncyCastle, the only third-party package that clients need, as restored for the build.</summary>
    private static string BouncyCastle()
    {
        var packages = Environment.GetEnvironmentVariable("NUGET_PACKAGES")
            ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");
        return Directory
            .GetFiles(Path.Combine(packages, "bouncycastle.cryptography"), "*.nupkg", SearchOption.AllDirectories)
            .Order(StringComparer.Ordinal)
            .Last();
    }

    /// <summary>The direct and indirect dependencies of a package.</summary>
    private HashSet<string> Dependencies(string package)
    {
        using var archive = ZipFile.OpenRead(Assert.Single(Directory.GetFiles(Feed, package + ".0*.nupkg")));
        using var specification = archive.Entries.Single(static entry => entry.Name.EndsWith(".nuspec", StringComparison.Ordinal)).Open();
        var found = new HashSet<string>(StringComparer.Ordinal);
        foreach (
            var dependency in XDocument.Load(specification).Descendants().Where(static element => element.Name.LocalName == "dependency")
        )
        {
            var name = dependency.Attribute("id")!.Value;
            found.Add(name);
            if (name.StartsWith("Wetware.", StringComparison.Ordinal))
            {
                found.UnionWith(Dependencies(name));
            }
        }

        return found;
    }

    private static async Task<string> RunAsync(string folder, string[] arguments)
    {
        var start = Ww.StartInfo([]);
        start.ArgumentList.Clear();
        start.WorkingDirectory = folder;
        foreach (var argument in arguments)
        {
            start.ArgumentList.Add(argument);
        }

        var ended = await Ww.RunAsync(start, $"dotnet {arguments[0]}");
        Assert.True(ended.Code == 0, $"dotnet {string.Join(' ', arguments)}\n{ended.Output}\n{ended.Error}");
        return ended.Output;
    }
}
