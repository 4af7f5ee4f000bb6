namespace Wetware.Raft.Log.Files;

/// <summary>
/// Empty placeholder files that keep inodes from other programs. A disk can run out of inodes while it has free bytes, and freeing any data
/// takes new files first: those of a snapshot, and of a step of compaction. Not safe for concurrent use.
/// </summary>
internal sealed class SpareFiles(IFileSystem files)
{
    /// <summary>With more free inodes than this, none is kept: another program will hardly take them all between two looks.</summary>
    private const long AmpleFiles = 1 << 16;

    /// <summary>A shortage ends only once this many inodes are free beside the placeholders.</summary>
    private const int SlackFiles = 8;

    private int _count;

    /// <summary>Whether the disk has refused a placeholder for lack of an inode. Its own count of free inodes is no proof.</summary>
    public bool IsShort { get; private set; }

    /// <summary>Creates or deletes up to <c>changesMax</c> placeholders, to come nearer to a number of them.</summary>
    public void Approach(int wanted, int changesMax)
    {
        if (files.FreeFiles > AmpleFiles)
        {
            wanted = 0;
        }

        var changes = 0;
        while (changes < changesMax && (_count > wanted ? TryRelease() : _count < wanted && TryAdd()))
        {
            changes++;
        }

        if (IsShort && _count >= wanted && files.FreeFiles >= SlackFiles)
        {
            IsShort = false;
        }
    }

    /// <summary>Deletes a placeholder, if there is one.</summary>
    public bool TryRelease()
    {
        if (_count == 0)
        {
            return false;
        }

        files.Delete(NameOf(--_count));
        return true;
    }

    private static string NameOf(int number) => $"{Ballast.Prefix}inode-{number}{FileNames.Temporary}";

    private bool TryAdd()
    {
        // During a shortage, one inode stays free, or this would take back what a writer has just released.
        if (IsShort && files.FreeFiles <= 1)
        {
            return false;
        }

        try
        {
            files.Create(NameOf(_count), bytes: 0).Dispose();
            _count++;
            return true;
        }
        catch (DiskFullException)
        {
            IsShort |= files.FreeFiles == 0;
            return false;
        }
    }
}
