using Wetware.Tooling.Processes;

namespace Wetware.Fuzz.Tests;

public sealed class ChildProcessTests
{
    public ChildProcessTests() => Assert.SkipWhen(OperatingSystem.IsWindows(), "needs a POSIX shell");

    [Theory]
    [InlineData("cat; exit 3", 1 << 20, 0)]
    [InlineData("cat >&2; exit 3", 0, 1 << 20)]
    [InlineData("exit 3", 0, 0)]
    public void A_full_pipe_does_not_block_a_child(string script, int output, int error)
    {
        var ended = ChildProcess.Run(ChildProcess.Describe("sh", ["-c", script], Pipes.All), new byte[1 << 20]);
        Assert.Equal((3, output, error, false), (ended.Code, ended.Bytes.Length, ended.Error.Length, ended.IsKilled));
    }

    [Fact]
    public async Task A_child_is_killed_at_its_limit() =>
        Assert.True((await ChildProcess.RunAsync(ChildProcess.Describe("sleep", ["600"]), new(canceled: true))).IsKilled);
}
