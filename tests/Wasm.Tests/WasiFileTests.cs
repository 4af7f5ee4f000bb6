using Wetware.Wasm.Wasi;

namespace Wetware.Wasm.Tests;

/// <summary>Files behave as in POSIX, which is what C libraries expect.</summary>
public sealed class WasiFileTests : IDisposable
{
    private const int Root = WasiProcess.FirstPreopen;
    private const int Create = 1;
    private const int Folder = 2;
    private const int Truncate = 8;
    private const int Locked = 1 << 15;
    private const int InodeWord = 1;
    private const int LinksWord = 3;
    private const int ModifiedWord = 6;

    private readonly DirectoryInfo _top = Directory.CreateTempSubdirectory();
    private readonly WasiProbe _guest;

    public WasiFileTests()
    {
        File.WriteAllText(Path.Combine(_top.FullName, "file"), "text");
        _top.CreateSubdirectory("dir");
        _guest = new WasiProbe(new WasiOptions { Preopens = [new Preopen("/", _top.FullName, true)] });
    }

    public void Dispose()
    {
        _guest.Dispose();
        _top.Delete(recursive: true);
    }

    [Fact]
    public void Only_a_folder_can_stand_before_a_slash()
    {
        Assert.Equal(Errno.NotDir, _guest.Open(Root, "file/"));
        Assert.Equal(Errno.NotDir, _guest.Stat(Root, "file/../dir"));
        Assert.Equal(Errno.NoEnt, _guest.Stat(Root, "missing/../dir"));
        Assert.Equal(Errno.NotDir, _guest.Change("path_unlink_file", Root, "file/"));
        Assert.Equal(Errno.NotDir, _guest.Rename(Root, "file", Root, "new/"));
        Assert.Equal(Errno.NoEnt, _guest.Link("file", Root, "new/"));
        Assert.Equal(Errno.Success, _guest.Rename(Root, "dir/", Root, "new//"));
    }

    [Fact]
    public void A_locked_file_excludes_every_other_open_until_it_is_closed()
    {
        var path = Path.Combine(_top.FullName, "file");
        using (var other = new WasiProbe(new WasiOptions { Preopens = [new Preopen("/", _top.FullName, true)] }))
        {
            Assert.Equal(Errno.Success, other.Open(Root, "file", Locked));
            Assert.Equal(Errno.Busy, _guest.Open(Root, "file"));
            Assert.Equal(Errno.Busy, _guest.Open(Root, "file", Locked | Truncate));
            Assert.Throws<IOException>(() => File.ReadAllText(path));
        }

        Assert.Equal("text", File.ReadAllText(path));
        Assert.Equal(Errno.Success, _guest.Open(Root, "file"));
        Assert.Equal(Errno.Success, _guest.Open(Root, "file"));
        Assert.Equal(Errno.Busy, _guest.Open(Root, "file", Locked));
        Assert.Equal(Errno.Success, _guest.Open(Root, "new", Locked | Create));
        Assert.Equal(Errno.Busy, _guest.Open(Root, "new"));
        Assert.Equal(Errno.Success, _guest.Open(Root, ".", Locked | Folder));
        Assert.Equal(Errno.Inval, _guest.Open(Root, ".", Locked | Folder | Create));
    }

    [Fact]
    public void A_file_keeps_its_inode_under_all_its_names()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "inodes and hard links need Linux");
        Assert.Equal(Errno.Success, _guest.Stat(Root, "file"));
        var inode = _guest.Word(InodeWord);
        Assert.Equal(Errno.Success, _guest.HardLink(Root, "file", Root, "dir/other"));
        Assert.Equal(Errno.Exist, _guest.HardLink(Root, "file", Root, "dir/other"));
        Assert.Equal(Errno.Success, _guest.Rename(Root, "dir/other", Root, "a"));
        Assert.Equal(Errno.Success, _guest.Stat(Root, "a"));
        Assert.Equal((inode, 2L), (_guest.Word(InodeWord), _guest.Word(LinksWord)));
        Assert.Equal(Errno.Success, _guest.List(Root, cookie: 2));
        Assert.Equal(inode, _guest.Word(InodeWord));
    }

    [Fact]
    public void A_link_has_times_of_its_own_in_nanoseconds()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "times of links need Linux");
        Assert.Equal(Errno.Success, _guest.Link("file", Root, "link"));
        Assert.Equal(Errno.Success, _guest.SetTimes(Root, "link", follow: false));
        Assert.Equal(Errno.Success, _guest.Stat(Root, "link", follow: false));
        Assert.Equal(1_000_000_001L, _guest.Word(ModifiedWord));
        Assert.Equal(Errno.Success, _guest.Stat(Root, "link"));
        Assert.NotEqual(1_000_000_001L, _guest.Word(ModifiedWord));
    }

    [Fact]
    public void A_listing_skips_nothing_when_earlier_entries_are_removed()
    {
        Assert.Equal(Errno.Success, _guest.List(Root));
        Assert.Equal(Errno.Success, _guest.Change("path_remove_directory", Root, "dir"));
        Assert.Equal(Errno.Success, _guest.List(Root, cookie: 3));
        Assert.EndsWith("file", _guest.Read, StringComparison.Ordinal);
    }

    [Fact]
    public void Requests_that_contradict_themselves_or_the_file_are_refused()
    {
        Assert.Equal(Errno.Inval, _guest.SetTimes(Root, "file", flags: 4 | 8));
        Assert.Equal(Errno.Inval, _guest.Open(Root, "new", Create | Folder));
        Assert.Equal(Errno.IsDir, _guest.Open(Root, "dir", Folder, (long)(Rights.Read | Rights.Write)));
        Assert.Equal(Errno.IsDir, _guest.Call("fd_seek", Value.From(Root), Value.From(0L), Value.From(1), Value.From(0)));
    }

    [Fact]
    public void Rights_that_are_missing_or_dropped_do_not_come_back()
    {
        Assert.Equal(Errno.Success, _guest.Open(Root, "file", 0, (long)Rights.Write));
        Assert.Equal(Errno.NotCapable, _guest.ReadFile(_guest.Result));
        var fewer = Value.From((long)(Rights.Folder & ~Rights.PathResize));
        Assert.Equal(Errno.Success, _guest.Call("fd_fdstat_set_rights", Value.From(Root), fewer, Value.From(WasiProbe.AllRights)));
        Assert.Equal(Errno.NotCapable, _guest.Open(Root, "file", Truncate));
        Assert.Equal(Errno.Success, _guest.Open(Root, ".", Folder));
        Assert.Equal(Errno.NotCapable, _guest.Open(_guest.Result, "file", Truncate));
    }
}
