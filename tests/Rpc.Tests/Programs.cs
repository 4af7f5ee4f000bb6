using System.Diagnostics;
using Wetware.Tooling.Processes;

namespace Wetware.Rpc.Tests;

/// <summary>Runs other programs.</summary>
internal static class Programs
{
    /// <summary>Runs a program to its end. The test fails if the program does.</summary>
    public static async Task<string> RunAsync(string program, string[] arguments)
    {
        using var process = Start(program, arguments);
        var errors = process.StandardError.ReadToEndAsync();
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, $"{program} {string.Join(' ', arguments)} failed:\n{await errors}");
        return output;
    }

    /// <summary>Starts a program. The caller must end it.</summary>
    public static Process Start(string program, string[] arguments) => ChildProcess.Start(program, arguments);
}
