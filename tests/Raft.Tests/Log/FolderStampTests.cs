using Wetware.Core;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;

namespace Wetware.Raft.Tests.Log;

/// <summary>What counts as a copy on a real file system.</summary>
public sealed class FolderStampTests : IDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("stamp");

    private string Folder => Path.Combine(_root.FullName, "log");

    private string StampFile => Path.Combine(Folder, FileNames.Stamp);

    public void Dispose() => _root.Delete(recursive: true);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_stamp_that_is_put_back_is_a_copy(bool overwrites)
    {
        Assert.Null(Open(Folder).Save());
        var born = FileLink.BirthOf(StampFile);
        Assert.SkipWhen(born == 0, "this system has no birth times that a copy loses");
        var copy = File.ReadAllBytes(StampFile);

        // Birth times advance in steps of some milliseconds.
        await Eventually.TrueAsync(() => Open(Folder).Save() is null && FileLink.BirthOf(StampFile) != born, () => "a later birth time");
        if (!overwrites)
        {
            File.Delete(StampFile);
        }

        File.WriteAllBytes(StampFile, copy);
        var stamp = Open(Folder);
        Assert.True(stamp.IsCopy);

        stamp.Close();
        Assert.False(Open(Folder).IsCopy);
        Assert.True(Open(Folder).Of(new(1)).Current.IsSuspect);
    }

    [Fact]
    public void A_new_name_mode_or_time_is_no_evidence()
    {
        Assert.Null(Open(Folder).Save());
        File.SetLastWriteTimeUtc(StampFile, DateTime.UnixEpoch);
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(StampFile, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead);
        }

        Directory.Move(Folder, Folder + "2");
        Assert.False(Open(Folder + "2").Of(new(1)).Current.IsSuspect);
    }

    private static FolderStamp Open(string folder) => FolderStamp.Open(new DiskFileSystem(folder), [new GroupId(1)]);
}
