namespace Wetware.Raft.Log;

/// <summary>
/// A placeholder file that reserves disk space, and is deleted to free that space when the disk is full. Opening the log deletes all such
/// files. One thread can create it while another deletes it.
/// </summary>
internal sealed class Ballast(IFileSystem files, string purpose)
{
    public const string Prefix = "ballast-";

    private readonly string _name = $"{Prefix}{purpose}{FileNames.Temporary}";

    private volatile int _bytes;

    /// <summary>The size of the file; 0 if it does not exist.</summary>
    public int Bytes => _bytes;

    /// <summary>
    /// Creates the file with the maximum size, or with the free disk space if that is less. Does nothing if the file exists or the minimum
    /// does not fit.
    /// </summary>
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
