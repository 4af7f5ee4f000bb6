using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Control.Digests;
using Wetware.Host.Platform.Storage;
using Wetware.Host.Services.Blobs;

namespace Wetware.Host.Tests.Folders;

public sealed class DataFolderTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void What_a_failed_first_start_created_is_removed_with_the_folders_above()
    {
        var path = Path.Combine(_folder, "above", "data");
        using (var data = DataFolder.Open(path))
        {
            Fill(data);
            data.ForgetNew();
        }

        Assert.Empty(Directory.EnumerateFileSystemEntries(_folder));
    }

    [Fact]
    public void Existing_files_are_not_changed()
    {
        File.WriteAllText(Path.Combine(_folder, "identity.pem"), "mine");
        Directory.CreateDirectory(Path.Combine(_folder, "log"));
        File.WriteAllText(Path.Combine(_folder, "log", "1"), "entries");
        using (var data = DataFolder.Open(_folder))
        {
            data.SavePeers([]);
            data.ForgetNew();
        }

        Assert.Equal(["identity.pem", "log"], Directory.EnumerateFileSystemEntries(_folder).Select(Path.GetFileName).Order());
        Assert.Equal("mine", File.ReadAllText(Path.Combine(_folder, "identity.pem")));
        Assert.Equal("entries", File.ReadAllText(Path.Combine(_folder, "log", "1")));
    }

    [Fact]
    public void Nothing_is_removed_without_a_request()
    {
        using (var data = DataFolder.Open(_folder))
        {
            Fill(data);
        }

        Assert.Equal(
            ["identity.pem", "lock", "log", "peers"],
            Directory.EnumerateFileSystemEntries(_folder).Select(Path.GetFileName).Order()
        );
    }

    [Fact]
    public void A_folder_with_other_files_is_not_removed()
    {
        var path = Path.Combine(_folder, "above", "data");
        using (var data = DataFolder.Open(path))
        {
            Fill(data);
            File.WriteAllText(Path.Combine(_folder, "above", "note"), "");
            data.ForgetNew();
        }

        Assert.Equal([Path.Combine(_folder, "above", "note")], Directory.EnumerateFileSystemEntries(Path.Combine(_folder, "above")));
    }

    [Fact]
    public void Files_that_others_could_read_are_made_private_once()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "no file modes");
        var path = Path.Combine(_folder, "data");
        using (var fresh = DataFolder.Open(path))
        {
            Assert.Equal((0, null), fresh.Close());
            Assert.Equal("rwx------", Mode(path));
            Fill(fresh);
        }

        using (var data = DataFolder.Open(path))
        {
            // The log's folder and its file were created with the default modes.
            Assert.Equal((2, null), data.Close());
            Assert.Equal((0, null), data.Close());
            Assert.Equal("rw-------", Mode(Path.Combine(data.LogFolder, "1")));
            Assert.Equal("rwx------", Mode(data.LogFolder));
        }
    }

    [Fact]
    public void Records_of_a_node_are_newer_even_after_its_clock_was_set_back()
    {
        using var data = DataFolder.Open(Path.Combine(_folder, "data"));
        var now = DateTimeOffset.UnixEpoch.AddYears(60);
        var first = data.NextSequence(now, out var behind);
        Assert.Equal(TimeSpan.Zero, behind);
        var second = data.NextSequence(now.AddHours(-5), out behind);
        Assert.True(second > first);
        Assert.Equal(TimeSpan.FromHours(5), behind);
        Assert.True(data.NextSequence(now.AddDays(1), out behind) > second);
        Assert.Equal(TimeSpan.Zero, behind);
    }

    [Fact]
    public void Work_that_outlasts_its_node_does_not_write_to_the_folder()
    {
        var data = DataFolder.Open(_folder);
        Directory.CreateDirectory(data.LogFolder);
        var blocks = new BlockFolder(Path.Combine(_folder, "blobs"), 1 << 20);
        blocks.Close();
        data.Dispose();
        var before = Directory.GetFileSystemEntries(_folder, "*", SearchOption.AllDirectories);

        Assert.Throws<IOException>(() => data.SavePolicy(""));
        Assert.Throws<IOException>(() => data.SavePeers([]));
        Assert.Throws<IOException>(() => data.SaveRevocations([]));
        data.SaveAlone(DateTimeOffset.UnixEpoch);
        Assert.False(data.CanWrite(needsRoom: false));
        Assert.False(new DivergenceMarker(data, NullLogger.Instance).Write(new GroupId(1)));
        Assert.Equal(FailureReason.Unavailable, Assert.Throws<WetwareException>(() => blocks.Write(Cid.Of([1]), [1])).Reason);
        Assert.Equal(before, Directory.GetFileSystemEntries(_folder, "*", SearchOption.AllDirectories));
    }

    [Fact]
    public void Other_files_keep_their_modes()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "no file modes");
        var note = Path.Combine(_folder, "note");
        File.WriteAllText(note, "");
        Assert.NotEqual("rw-------", Mode(note));
        Open(_folder);
        using var data = DataFolder.Open(_folder);
        Assert.Equal((0, null), data.Close());
        Assert.Equal(("rwxr-xr-x", "rw-r--r--"), (Mode(_folder), Mode(note)));
    }

    private static void Open(string folder)
    {
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(
                folder,
                File.GetUnixFileMode(folder)
                    | UnixFileMode.GroupRead
                    | UnixFileMode.GroupExecute
                    | UnixFileMode.OtherRead
                    | UnixFileMode.OtherExecute
            );
        }
    }

    private static string Mode(string path)
    {
        var mode = OperatingSystem.IsWindows() ? 0 : (int)File.GetUnixFileMode(path);
        return string.Concat("rwxrwxrwx".Select((letter, i) => (mode & (1 << (8 - i))) != 0 ? letter : '-'));
    }

    private static void Fill(DataFolder data)
    {
        File.WriteAllText(data.IdentityFile, "key");
        Directory.CreateDirectory(data.LogFolder);
        File.WriteAllText(Path.Combine(data.LogFolder, "1"), "entries");
        data.SavePeers([]);
    }
}
