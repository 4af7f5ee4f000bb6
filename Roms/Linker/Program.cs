using Wetware.Rom.Linker;
using Wetware.Wasm;

try
{
    switch (args)
    {
        case ["prepare", var runtimeFolder, var list, var folder]:
            TrimmerInputs.Write(new RuntimePack(runtimeFolder), File.ReadAllLines(list), folder);
            return 0;
        case ["link", var runtimeFolder, var assemblyFolder, var program, var configuration, var output]:
            Link(new RuntimePack(runtimeFolder), assemblyFolder, program, configuration, output);
            return 0;
        default:
            Console.Error.WriteLine("usage: Wetware.Rom.Linker prepare RUNTIME-PACK ASSEMBLY-LIST OUTPUT-FOLDER");
            Console.Error.WriteLine("       Wetware.Rom.Linker link RUNTIME-PACK ASSEMBLY-FOLDER PROGRAM RUNTIMECONFIG OUTPUT");
            return 2;
    }
}
catch (Exception failure) when (failure is LinkException or ModuleException or IOException or UnauthorizedAccessException)
{
    // MSBuild shows a line of this form as an error.
    Console.Error.WriteLine($"Wetware.Rom : error WWROM4: {failure.Message}");
    return 1;
}

static void Link(RuntimePack runtime, string assemblyFolder, string program, string configuration, string output)
{
    var module = RomLinker.Link(runtime, ProgramAssemblies.Read(assemblyFolder, program, runtime), RuntimeProperties.Read(configuration));

    // A build that is interrupted must not leave half a module, which the next one would take as up to date.
    File.WriteAllBytes(output + ".tmp", module);
    File.Move(output + ".tmp", output, overwrite: true);
}
