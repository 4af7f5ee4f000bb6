using Wetware.Cli.Tests.Programs;
using Wetware.Tooling.Processes;

namespace Wetware.Cli.Tests.Disks;

/// <summary>Commands with a preloaded library in which every fsync fails.</summary>
[Long]
public sealed class FailedSyncTests : IDisposable
{
    private const string Compiler = "/usr/bin/cc";
    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_backup_and_a_key_that_are_not_on_disk_fail_and_leave_no_file()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && File.Exists(Compiler), "needs a C compiler on Linux");
        var (source, library, limit) = (_folder.File("fsync.c"), _folder.File("fsync.so"), TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(source, "#include <errno.h>\nint fsync(int file) { errno = EIO; return -1; }\n", limit);
        using var compiler = ChildProcess.Start(Compiler, ["-shared", "-fPIC", "-o", library, source], Pipes.None);
        using var node = new WwNode("a", _folder.FullPath);
        await node.StartAsync();
        await compiler.WaitForExitAsync(limit);

        var output = Directory.CreateDirectory(_folder.File("output")).FullName;
        (string, string)[] failing = [("LD_PRELOAD", library)];
        (await Ww.RunAsync(failing, "backup", Path.Combine(output, "backup"), "--join", node.Address)).Complained(1, "syncing");
        (await Ww.RunAsync(failing, "auth", "init", "--key", Path.Combine(output, "key.pem"))).Complained(1, "syncing");
        Assert.Empty(Directory.GetFiles(output));
    }
}
