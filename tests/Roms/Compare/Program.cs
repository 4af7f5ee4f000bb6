// Prints what a broad range of calls do. `.ci/roms runtime` compares the output of the ROM with that of ordinary .NET.
// It needs the empty, writable folder `out`, and standard streams that are no terminal.
using System.Runtime.Versioning;
using Compare;

[assembly: SupportedOSPlatform("linux")]

AppDomain.CurrentDomain.ProcessExit += static (_, _) => Console.WriteLine("ProcessExit");
AppDomain.CurrentDomain.UnhandledException += static (_, thrown) => Console.WriteLine($"UnhandledException: {thrown.IsTerminating}");
if (args is ["throw"])
{
    throw new InvalidOperationException();
}

ReflectionCases.Run();
FileCases.Run();
LibraryCases.Run();
await WaitCases.RunAsync();
