using System.IO.Pipes;
using Microsoft.Win32.SafeHandles;
using Wetware.Core.Files;

namespace Wetware.Core.Tests;

public sealed class DurableFileTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-sync-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_sync_that_the_system_refuses_throws()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Linux refuses to sync a pipe");
        using var pipe = new AnonymousPipeServerStream(PipeDirection.Out);
        using var handle = new SafeFileHandle(pipe.SafePipeHandle.DangerousGetHandle(), ownsHandle: false);
        Assert.StartsWith(
            "syncing a failed: ",
            Assert.Throws<IOException>(() => DiskSync.Sync(handle, "a")).Message,
            StringComparison.Ordinal
        );
        Assert.Throws<IOException>(() => DiskSync.SyncData(handle, "a"));
        Assert.Throws<IOException>(() => DiskSync.SyncFolder(Path.Combine(_folder, "absent")));
    }

    [Theory]
    [InlineData(0x80070005, 2, 3, true)]
    [InlineData(0x80070020, 2, 3, true)]
    [InlineData(0x80070020, 9, 3, false)]
    [InlineData(0x80070070, 1, 1, false)]
    public void Only_a_file_in_use_is_waited_for_and_not_for_ever(uint error, int refusals, int calls, bool succeeds)
    {
        var (made, pauses) = (0, 0);
        var failure = Record.Exception(() => BusyFile.Change(Rename, attempts: 3, () => pauses++));
        Assert.Equal((calls, calls - 1, succeeds), (made, pauses, failure is null));

        void Rename()
        {
            if (++made <= refusals)
            {
                throw new IOException("refused", unchecked((int)error));
            }
        }
    }

    [Fact]
    public void A_failed_write_leaves_the_old_content_and_nothing_else()
    {
        var path = Path.Combine(_folder, "file");
        AtomicFile.Write(path, static file => file.Write("old"u8));
        Assert.Throws<IOException>(() => AtomicFile.Write(path, static file =>
            {
                file.Write("ne"u8);
                throw new IOException("no space");
            }));
        Assert.Equal("old", File.ReadAllText(path));
        Assert.Equal([path], Directory.GetFiles(_folder));
    }

    [Fact]
    public void Files_and_folders_are_private_and_the_rest_of_a_crash_is_replaced()
    {
        var folder = Path.Combine(_folder, "a", "b");
        var path = Path.Combine(folder, "key");
        DiskSync.CreateFolder(folder);
        AtomicFile.Write(path + ".new", static file => file.Write("a longer rest"u8));
        AtomicFile.Write(path, static file => file.Write("key"u8));
        Assert.Equal("key", File.ReadAllText(path));
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(path));
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, File.GetUnixFileMode(folder));
        }
    }
}
