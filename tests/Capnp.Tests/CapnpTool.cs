using Wetware.Tooling.Processes;

namespace Wetware.Capnp.Tests;

/// <summary>
/// The schema compiler and converter of the C++ implementation. Tests that need it are skipped where it is not installed.
/// </summary>
internal static class CapnpTool
{
    public static byte[] Run(byte[] input, params string[] arguments)
    {
        try
        {
            var ended = ChildProcess.Run(ChildProcess.Describe("capnp", arguments, Pipes.All), input);
            Assert.True(ended.Code == 0, $"capnp {string.Join(' ', arguments)}: {ended.Error}");
            return ended.Bytes;
        }
        catch (System.ComponentModel.Win32Exception)
        {
            Assert.Skip("the capnp tool is not installed");
            throw;
        }
    }
}
