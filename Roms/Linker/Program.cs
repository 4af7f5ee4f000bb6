using Wetware.Rom.Linker;
using Wetware.Wasm;

if (args is not [var runtimeFolder, var assemblyFolder, var program, var output])
{
    Console.Error.WriteLine("usage: Wetware.Rom.Linker RUNTIME-PACK ASSEMBLY-FOLDER PROGRAM OUTPUT");
    return 2;
}

try
{
    var runtime = new RuntimePack(runtimeFolder);
    var module = RomLinker.Link(runtime, ProgramAssemblies.Read(assemblyFolder, program, runtime));

    // A build that is interrupted must not leave half a module, which the next one would take as up to date.
    File.WriteAllBytes(output + ".tmp", module);
    File.Move(output + ".tmp", output, overwrite: true);
    return 0;
}
catch (Exception failure) when (failure is LinkException or ModuleException or IOException or UnauthorizedAccessException)
{
    // MSBuild shows a line of this form as an error.
    Console.Error.WriteLine($"Wetware.Rom : error WWROM4: {failure.Message}");
    return 1;
}
