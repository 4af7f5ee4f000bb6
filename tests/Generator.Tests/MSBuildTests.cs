using System.Runtime.InteropServices;
using Wetware.Testing;
using Wetware.Tooling.Processes;

namespace Wetware.Generator.Tests;

/// <summary>A project outside the repository that contains &lt;CapnpSchema Include="x.capnp" /&gt;.</summary>
[Long]
public sealed class MSBuildTests : IDisposable
{
    // The runtime is in shared/Microsoft.NETCore.App/10.x, below the folder of the dotnet command.
    private static readonly string DotnetFolder = Path.GetFullPath(
        Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..")
    );

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void SchemasAreCompiledWithoutOtherToolsAndAgainWhenAnImportChanges(bool inCompiler)
    {
        WriteProject(inCompiler);
        var path = Directory.CreateDirectory(Path.Combine(_folder.FullName, "path"));
        File.CreateSymbolicLink(Path.Combine(path.FullName, "sh"), "/bin/sh");
        File.CreateSymbolicLink(Path.Combine(path.FullName, "dotnet"), Path.Combine(DotnetFolder, "dotnet"));

        var (code, output) = Build(path.FullName);

        Assert.True(code == 0, output);

        File.WriteAllText(Path.Combine(_folder.FullName, "lib", "units.capnp"), "@0x9000000000000003;\nusing Meters = Int33;");
        (code, output) = Build(path.FullName);

        Assert.NotEqual(0, code);
        Assert.Contains("units.capnp(2,16): error CAPNP0003: 'Int33' is not defined", output, StringComparison.Ordinal);
    }

    private void WriteProject(bool inCompiler)
    {
        var built = AppContext.BaseDirectory;
        File.WriteAllText(
            Path.Combine(_folder.CreateSubdirectory("lib").FullName, "shape.capnp"),
            "@0x9000000000000004; $import \"/capnp/c++.capnp\".namespace(\"other\"); enum Shape { flat @0; }"
        );
        File.WriteAllText(Path.Combine(_folder.FullName, "lib", "units.capnp"), "@0x9000000000000003;\nusing Meters = Int32;");
        File.WriteAllText(
            Path.Combine(_folder.FullName, "point `x` $y.capnp"),
            "@0x9000000000000001;\nusing import \"shape.capnp\".Shape;\n"
                + "struct Point { x @0 :import \"/units.capnp\".Meters; shape @1 :Shape; }"
        );
        File.WriteAllText(Path.Combine(_folder.FullName, "shape.capnp"), "@0x9000000000000002;\nenum Shape { round @0; square @1; }");
        File.WriteAllText(
            Path.Combine(_folder.FullName, "Program.cs"),
            "var message = new Wetware.Capnp.MessageBuilder();\n"
                + "var point = message.InitRoot<Shapes.Points.Point.Builder>();\n"
                + "point.Shape = my_app.Shape.Square;\n_ = Other.Shape.Flat;\n"
        );
        File.WriteAllText(
            Path.Combine(_folder.FullName, "sample.csproj"),
            $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
                <RootNamespace>my-app</RootNamespace>
                <CapnpSourceGenerator>{inCompiler}</CapnpSourceGenerator>
                <Nullable>enable</Nullable>
                <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
                <GenerateDocumentationFile>true</GenerateDocumentationFile>
                <CapnpcCSharp>{Path.Combine(built, "capnpc-csharp.dll")}</CapnpcCSharp>
              </PropertyGroup>
              <ItemGroup>
                <CapnpSchema Include="point `x` $y.capnp" Namespace="Shapes.Points" ImportPath="absent;lib" />
                <CapnpSchema Include="shape.capnp" Access="internal" />
                <CapnpSchema Include="lib/shape.capnp" CapnpNetNames="true" />
                <CapnpSchema Update="shape.capnp" Access="Public" />
                <Reference Include="{Path.Combine(built, "Wetware.Core.dll")}" />
                <Reference Include="{Path.Combine(built, "Wetware.Capnp.dll")}" />
              </ItemGroup>
              <Import Project="{Path.Combine(Conformance.Root, "Rpc/Generator", "build", "Wetware.Rpc.targets")}" />
            </Project>
            """
        );
    }

    private (int Code, string Output) Build(string path)
    {
        var start = ChildProcess.Describe(
            Path.Combine(DotnetFolder, "dotnet"),
            ["build", "-nologo", "-v", "q", "-nodeReuse:false", "-p:UseSharedCompilation=false", "-p:RunAnalyzers=false"],
            Pipes.Output
        );
        start.WorkingDirectory = _folder.FullName;
        start.Environment["PATH"] = path;
        start.Environment["DOTNET_TieredPGO"] = "0";

        // The build must not inherit the environment variables of the test runner.
        ChildProcess.RemoveVariables(start, "MSBUILD");
        var ended = ChildProcess.Run(start);
        return (ended.Code, ended.Output);
    }
}
