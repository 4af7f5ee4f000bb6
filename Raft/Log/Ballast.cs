namespace Wetware.Raft.Log;

/// <summary>A file that only takes room, for the time when the disk is full. Each start deletes it. One thread can hold it while another releases it.</summary>
internal sealed class Ballast(IFileSystem files, string purpose)
{
    public const string Prefix = "ballast-";

    private readonly string _name = $"{Prefix}{purpose}{FileNames.Temporary}";

    private volatile int _bytes;

    /// <summary>The room that it holds.</summary>
    public int Bytes => _bytes;

    /// <summary>Creates the file, unless it exists or there is no room for its least size.</summary>
    public void Hold(int bytesMin, int bytesMax)
    {
        var bytes = Bytes > 0 ? 0 : (int)Math.Min(bytesMax, files.FreeBytes);
        if (bytes < bytesMin)
        {
            return;
        }

        try
        {
            using var file = files.Create(_name, bytes);
            file.WriteAt([0], bytes - 1);
            _bytes = bytes;
        }
        catch (DiskFullException)
        {
            files.Delete(_name);
        }
    }

    public void Release()
    {
        if (Bytes > 0)
        {
            files.Delete(_name);
            _bytes = 0;
        }
    }
}
