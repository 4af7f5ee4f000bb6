using Wetware.Tooling.Processes;

namespace Wetware.Cli.Tests.Disks;

/// <summary>A disk in a file. While it is frozen, writes to it do not end. Only root can create one.</summary>
internal sealed class LoopDisk : IDisposable
{
    private readonly string _image;
    private readonly bool _isMounted;
    private bool _isFrozen;

    public LoopDisk(string folder)
    {
        (_image, Path) = (folder + ".img", Directory.CreateDirectory(folder).FullName);
        using (var image = File.Create(_image))
        {
            image.SetLength(300L << 20);
        }

        _isMounted =
            OperatingSystem.IsLinux()
            && Environment.IsPrivilegedProcess
            && File.Exists("/usr/sbin/fsfreeze")
            && Run("mkfs.ext4", "-q", _image)
            && Run("mount", "-o", "loop", _image, Path);
        Assert.SkipUnless(_isMounted, "only root can mount and freeze a disk");
    }

    public string Path { get; }

    /// <summary>
    /// Overwrites the given bytes on the underlying disk, bypassing the page cache of its files. Returns whether they were found.
    /// </summary>
    public bool Damage(ReadOnlySpan<byte> bytes)
    {
        var at = File.ReadAllBytes(_image).AsSpan().IndexOf(bytes);
        using var image = File.OpenHandle(_image, access: FileAccess.Write);
        RandomAccess.Write(image, new byte[at < 0 ? 0 : bytes.Length], Math.Max(0, at));
        return at >= 0;
    }

    /// <summary>Blocks all writes. Dispose the result before the nodes, because a process that waits for the disk cannot be killed.</summary>
    public Frozen Freeze()
    {
        _isFrozen = Run("fsfreeze", "-f", Path);
        Assert.True(_isFrozen);
        return new(this);
    }

    public void Thaw() => _isFrozen = _isFrozen && !Run("fsfreeze", "-u", Path);

    public void Dispose()
    {
        Thaw();
        if (_isMounted)
        {
            Run("umount", "-l", Path);
        }
    }

    private static bool Run(string program, params string[] arguments) => ChildProcess.Run(program, arguments).Code == 0;

    internal readonly struct Frozen(LoopDisk disk) : IDisposable
    {
        public void Dispose() => disk.Thaw();
    }
}
