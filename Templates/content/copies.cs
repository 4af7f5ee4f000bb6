#:property PublishAot=false

// Builds the service, and runs three copies on loopback until Ctrl+C: dotnet run copies.cs
using System.Diagnostics;
using System.Runtime.InteropServices;

// ww looks for a node at port 8822.
const string Peers = "127.0.0.1:8821,127.0.0.1:8822,127.0.0.1:8823";

var root = (string)AppContext.GetData("EntryPointFileDirectoryPath")!;
var build = await Process.RunAsync(Dotnet("build", "src", "--verbosity", "quiet"));
if (build.ExitCode != 0)
{
    return build.ExitCode;
}

var service = (
    await Process.RunAndCaptureTextAsync("dotnet", ["build", Path.Combine(root, "src"), "--getProperty:TargetPath"])
).StandardOutput.Trim();
var copies = Array.ConvertAll([1, 2, 3], number =>
    Start(
        service,
        $"--contentRoot={Path.Combine(root, "src")}",
        "--environment=Development",
        $"--urls=http://127.0.0.1:808{number}",
        $"--Wetware:DataFolder=data/{number}",
        $"--Wetware:Listen=127.0.0.1:882{number}",
        $"--Wetware:Join={Peers}",
        "--Wetware:ExpectedNodes=3"
    )
);
Console.WriteLine($"The copies at the ports 8081 to 8083 are the processes {string.Join(", ", copies.Select(copy => copy.Id))}.");

// Ctrl+C reaches the copies too, and they stop by themselves.
using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal => signal.Cancel = true);
using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => Array.ForEach(copies, copy => copy.Kill()));
await Task.WhenAll(copies.Select(copy => copy.WaitForExitAsync()));
return copies.All(copy => copy.ExitCode == 0) ? 0 : 1;

Process Start(params string[] arguments) => Process.Start(Dotnet(arguments))!;

ProcessStartInfo Dotnet(params string[] arguments) => new("dotnet", arguments) { WorkingDirectory = root };
