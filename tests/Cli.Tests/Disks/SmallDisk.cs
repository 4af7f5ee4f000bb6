using Wetware.Core.Files;
using Wetware.Tooling.Processes;

namespace Wetware.Cli.Tests.Disks;

/// <summary>A small disk in memory, which another file can fill. Only root can create one.</summary>
internal sealed class SmallDisk : IDisposable
{
    private readonly bool _isMounted;

    public SmallDisk(string folder, int megabytes = 200, int files = 100_000)
    {
        Path = Directory.CreateDirectory(folder).FullName;
        _isMounted =
            OperatingSystem.IsLinux()
            && Environment.IsPrivilegedProcess
            && Run("mount", "-t", "tmpfs", "-o", $"size={megabytes}m,nr_inodes={files}", "tmpfs", Path) == 0;
        Assert.SkipUnless(_isMounted, "only root can mount a small disk");
    }

    public string Path { get; }

    private string Ballast => System.IO.Path.Combine(Path, "ballast");

    /// <summary>Fills the disk until only <c>freeBytes</c> are free.</summary>
    public async Task FillAsync(CancellationToken cancellationToken, int freeBytes = 4 << 20)
    {
        await using var file = File.Create(Ballast, bufferSize: 0);
        var zeros = new byte[1 << 20];
        while (new DriveInfo(Path).AvailableFreeSpace - freeBytes is > 0 and var left)
        {
            try
            {
                await file.WriteAsync(zeros.AsMemory(0, (int)Math.Min(left, zeros.Length)), cancellationToken);
            }
            catch (IOException failure) when (DiskSync.IsFull(failure))
            {
                // The node under test has used the remaining space in the meantime.
                return;
            }
        }
    }

    /// <summary>Creates empty files until no inode is free.</summary>
    public void FillInodes()
    {
        try
        {
            while (true)
            {
                File.Create($"{Ballast}-{Guid.NewGuid()}").Dispose();
            }
        }
        catch (IOException failure) when (DiskSync.IsFull(failure))
        {
            // This is the aim.
        }
    }

    public void MakeRoom() => File.Delete(Ballast);

    public void Dispose()
    {
        if (_isMounted)
        {
            Run("umount", "-l", Path);
        }
    }

    private static int Run(string program, params string[] arguments) => ChildProcess.Run(program, arguments).Code;
}
