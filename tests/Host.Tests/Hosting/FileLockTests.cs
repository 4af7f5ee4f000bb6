using Wetware.Client.Identity;
using Wetware.Core.Files;

namespace Wetware.Host.Tests.Hosting;

/// <summary>Files that .NET has opened without an exclusive lock, as it does with DisableFileLocking.</summary>
public sealed class FileLockTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-lock-").FullName;

    private string LockFile => Path.Combine(_folder, "lock");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_file_has_one_holder_and_a_refused_one_leaves_it_in_place()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no such switch");
        using (var first = Open(FileOptions.None))
        {
            using var second = Open(FileOptions.DeleteOnClose);
            Assert.True(StorageFault.IsHeld(Assert.Throws<IOException>(() => FileLock.Take(second))));
            _ = FileLock.Take(first);
            Assert.True(StorageFault.IsHeld(Assert.Throws<IOException>(() => Open(FileOptions.None))));
        }

        Assert.True(File.Exists(LockFile));
        PrivateFile.Hold(LockFile).Dispose();
    }

    [Fact]
    public void A_file_that_cannot_be_locked_is_accepted_with_its_reason()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows always locks");
        using var held = PrivateFile.Hold(LockFile);
        using var unlockable = new Microsoft.Win32.SafeHandles.SafeFileHandle(int.MaxValue, ownsHandle: false);

        Assert.Null(FileLock.FindObstacle(held.SafeFileHandle));
        Assert.NotEmpty(FileLock.FindObstacle(FileLock.Take(unlockable, "elsewhere"))!);
    }

    private FileStream Open(FileOptions options) =>
        new(LockFile, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite, 0, options);
}
