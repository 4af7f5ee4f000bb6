using System.Security.Cryptography;
using System.Text;

namespace Wetware.Testing.Deterministic.Patching;

/// <summary>
/// A cache of folders on the real disk. Each folder is built once for its key, shared by all processes of the same user, and deleted after
/// a week without use.
/// </summary>
internal sealed class FolderCache(string root)
{
    private static readonly TimeSpan s_expiry = TimeSpan.FromDays(7);

    public static string DefaultRoot =>
        Path.Combine(
            Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { Length: > 0 } given
                ? given
                : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache"),
            "wetware",
            "simulator"
        );

    public string GetOrBuild(IEnumerable<string> key, Action<string> build)
    {
        var folder = Path.GetFullPath(
            Path.Combine(root, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', key))), 0, 12))
        );
        if (!Directory.Exists(folder))
        {
            var draft = Directory.CreateDirectory($"{folder}.{Guid.NewGuid():N}").FullName;
            try
            {
                build(draft);
                Directory.Move(draft, folder);
            }
            catch (IOException) when (Directory.Exists(folder))
            {
                // Another process built the folder first.
            }
            finally
            {
                Delete(draft);
            }
        }

        Directory.SetLastWriteTimeUtc(folder, DateTime.UtcNow);
        return folder;
    }

    public void DeleteExpired()
    {
        foreach (
            var folder in Directory
                .GetDirectories(root)
                .Where(static one => DateTime.UtcNow - Directory.GetLastWriteTimeUtc(one) > s_expiry)
        )
        {
            Delete(folder);
        }
    }

    private static void Delete(string folder)
    {
        try
        {
            Directory.Delete(folder, recursive: true);
        }
        catch (DirectoryNotFoundException)
        {
            // The draft was moved into place, or another process has deleted the folder.
        }
    }
}
