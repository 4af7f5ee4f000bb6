using Wetware.Core;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;
using Wetware.Testing.Disks;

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

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_folder_counts_as_a_copy_while_its_stamp_cannot_be_renewed(bool hadStamp)
    {
        var disk = new SimulatedDisk(seed: 1);
        if (hadStamp)
        {
            Assert.Null(Open(disk).Save());
        }

        var stamp = Open(disk);
        disk.Capacity = disk.UsedBytes;
        Assert.IsType<DiskFullException>(stamp.Save());
        Assert.IsType<DiskFullException>(stamp.Save());

        // An older stamp that is copied into the folder finds no file whose birth time it could keep.
        Assert.DoesNotContain(FileNames.Stamp, disk.List());
        var copy = disk.Copy(seed: 2);
        copy.Crash();
        Assert.True(Open(copy).IsCopy);

        disk.Capacity = long.MaxValue;
        Assert.Null(stamp.Save());
        Assert.False(Open(disk).Of(new(1)).Current.IsSuspect);
    }

    [Fact]
    public void A_stamp_that_can_be_neither_renewed_nor_withdrawn_stops_the_member()
    {
        var disk = new SimulatedDisk(seed: 1);
        Assert.Null(Open(disk).Save());
        var stamp = Open(disk);
        disk.Stepping = static _ => throw new UnauthorizedAccessException();
        Assert.Contains("neither renewed nor withdrawn", Assert.Throws<IOException>(() => stamp.Save()).Message, StringComparison.Ordinal);
    }

    private static FolderStamp Open(SimulatedDisk disk) => FolderStamp.Open(disk, [new GroupId(1)]);

    private static FolderStamp Open(string folder) => FolderStamp.Open(new DiskFileSystem(folder), [new GroupId(1)]);
}
